// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/deploy/boot"
	"ferrite/node"
)

func TestWhatAMachineBootsFollowsItsNode(t *testing.T) {
	for name, row := range map[string]struct {
		n          *node.Node
		has, lacks string
	}{
		"cleaning":         {waiting(node.CleanWait, ""), "ipa-api-url=http://api", "continue_inspection"},
		"inspection":       {waiting(node.InspectWait, ""), "http://api/v1/continue_inspection", "node_uuid"},
		"with a token":     {waiting(node.CleanWait, "secret-token"), "ipa-api-url=http://api", "secret-token"},
		"ramdisk instance": {ramdiskInstance("a"), "root=/dev/ram0", "ipa-"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, row.n)
			text, urls := r.script(mac)
			require.Contains(t, text, row.has)
			require.NotContains(t, text, row.lacks)
			require.Equal(t, []string{"kernel", "ramdisk"}, []string{r.get(urls[0]).Body.String(), r.get(urls[1]).Body.String()})
			require.True(t, r.bootsFromNetwork(t.Context(), mac))

			r.store.set(inUse())
			text, _ = r.script(mac)
			require.Equal(t, boot.FromDisk, text)
			require.Equal(t, http.StatusNotFound, r.get(urls[0]).Code, "a URL ends with the node's need for it")
			require.False(t, r.bootsFromNetwork(t.Context(), mac))
		})
	}
}

func TestAMachineWhoseFlowHasStoppedIsNotSentToItsDiskInOurNetwork(t *testing.T) { // H4
	for _, state := range []node.State{node.CleanFailed, node.ServiceHold, node.Manageable} {
		r := newRig(t, &node.Node{UUID: uuid, ProvisionState: state})
		text, _ := r.script(mac)
		require.Equal(t, boot.FromDisk, text)

		r.store.port.InternalInfo = map[string]any{"cleaning_vif_port_id": "ours"}
		text, _ = r.script(mac)
		require.Contains(t, text, "Not yet: the work on this machine has stopped")

		r.store.set(inUse())
		text, _ = r.script(mac)
		require.Equal(t, boot.FromDisk, text, "nothing would restart a tenant's machine that waits")
	}
}

func TestAMachineWhoseInstallerIsWithheldIsNotSentToItsDiskInOurNetwork(t *testing.T) { // H4
	flow := &node.Intent{Steps: []node.StepSpec{{Step: node.StepBootInstalled}}}
	n := &node.Node{UUID: uuid, ProvisionState: node.WaitCallBack, Paused: flow}
	require.True(t, n.OffersInstaller())
	r := newRig(t, n)
	r.Do = func(context.Context, string, node.Meta, node.Msg) (any, error) { return node.InstallerWithheld{}, nil }
	text, _ := r.script(mac)
	require.Equal(t, boot.FromDisk, text)

	r.store.port.InternalInfo = map[string]any{"provisioning_vif_port_id": "ours"}
	text, _ = r.script(mac)
	require.Contains(t, text, "Not yet: the work on this machine has stopped")
}

func TestWithoutALeaderAMachineAsksAgain(t *testing.T) {
	r := newRig(t, waiting(node.CleanWait, ""))
	r.store.noLeader, r.Discovery = errors.New("no leader"), true
	text, urls := r.script(mac)
	require.Contains(t, text, "Not yet: no leader")
	require.Empty(t, urls)
	require.False(t, r.bootsFromNetwork(t.Context(), mac))
}

func TestAnUnknownMachineBootsOnlyTheRamdiskOfTheSettings(t *testing.T) {
	const stranger = "00:11:22:33:44:66"
	arrived := waiting(node.InspectWait, "")
	arrived.Paused.Seen.Stage = node.BootScript
	for name, row := range map[string]struct {
		n                      *node.Node
		port, discovery, boots bool
	}{
		"as a rule":                   {waiting(node.CleanWait, ""), false, false, false},
		"with discovery":              {inUse(), true, true, true},
		"inspection without ports":    {waiting(node.InspectWait, ""), false, false, true},
		"no port has asked yet":       {waiting(node.InspectWait, ""), true, false, true},
		"a port has asked":            {arrived, true, false, false},
		"switched off by the setting": {waiting(node.InspectWait, ""), false, false, false},
		"cleaning, no port has asked": {waiting(node.CleanWait, ""), true, false, false},
		"inspection by virtual media": {waiting(node.InspectWait, "token"), false, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			row.n.DriverInfo = map[string]any{"kernel_append_params": "private"}
			r := newRig(t, row.n)
			r.UnknownCards = name != "switched off by the setting"
			if r.Discovery = row.discovery; !row.port {
				r.store.port = nil
			}
			require.Equal(t, row.discovery, r.bootsFromNetwork(t.Context(), stranger))
			text, urls := r.script(stranger)
			require.Equal(t, row.boots, urls != nil, text)
			if row.boots {
				require.NotContains(t, text, "private")
				require.NotContains(t, text, uuid)
				require.Equal(t, "default kernel", r.get(urls[0]).Body.String())
			}
		})
	}
}

// L3
func TestAMachineNeverLearnsTheSecretOfAURL(t *testing.T) {
	source := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/gone" {
			w.WriteHeader(http.StatusNotFound)
		}
		fmt.Fprint(w, "from the source")
	}))
	defer source.Close()
	private := strings.Replace(source.URL, "//", "//user:secret@", 1)
	for _, row := range []struct {
		url, downloadSource string
		status              int
	}{
		{source.URL + "/kernel", "local", http.StatusOK},
		{source.URL + "/kernel", "http", http.StatusFound},
		{source.URL + "/gone", "local", http.StatusFound},
		{private + "/kernel", "http", http.StatusOK},
		{private + "/gone", "local", http.StatusServiceUnavailable},
	} {
		r := newRig(t, waiting(node.CleanWait, ""))
		r.DownloadSource, r.BootFiles = row.downloadSource, func(*node.Node) (string, string) { return row.url, "" }
		text, urls := r.script(mac)
		w := r.get(urls[0])
		require.Equal(t, row.status, w.Code, "%+v: %s", row, w.Body)
		require.NotContains(t, fmt.Sprint(text, w.Header(), w.Body), "secret")
	}
}

func TestOnlyFilesInBootFoldersAreServed(t *testing.T) {
	r := newRig(t, waiting(node.CleanWait, ""))
	_, urls := r.script(mac)
	r.Folders = []string{t.TempDir()}
	require.Equal(t, http.StatusServiceUnavailable, r.get(urls[0]).Code)
}

func TestProgressIsReportedOnceAndOnlyForTheSameOperation(t *testing.T) {
	later := waiting(node.CleanWait, "")
	later.Paused.ID = "a later operation"
	for then, want := range map[*node.Node]int{waiting(node.CleanWait, ""): 1, later: 0, inUse(): 0} {
		synctest.Test(t, func(t *testing.T) {
			r, reports := newRig(t, waiting(node.CleanWait, "")), make(chan node.Msg, 2)
			r.Do = func(_ context.Context, _ string, _ node.Meta, m node.Msg) (any, error) { reports <- m; return nil, nil }
			r.script(mac)
			r.script(mac)
			r.store.set(then)
			time.Sleep(2 * progressDelay)
			require.Len(t, reports, want)
		})
	}
}

func TestAReportThatFastTrackNeedsPrecedesTheScript(t *testing.T) {
	for name, row := range map[string]struct {
		certain       bool
		failure       error
		before, total int
	}{
		"the node has a ramdisk of its own": {before: 1, total: 1},
		"the commit fails":                  {failure: errors.New("no leader"), before: 1, total: 2},
		"every card boots this ramdisk":     {certain: true, before: 0, total: 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			n := waiting(node.CleanWait, "")
			n.Paused.Boot = &node.AgentBoot{Digest: "digest", Op: n.Paused.ID, Certain: row.certain}
			r, reports := newRig(t, n), make(chan node.Msg, 3)
			r.Do = func(_ context.Context, _ string, _ node.Meta, m node.Msg) (any, error) {
				reports <- m
				return nil, row.failure
			}
			_, urls := r.script(mac)
			require.NotEmpty(t, urls, name)
			require.Len(t, reports, row.before, name)
			time.Sleep(2 * progressDelay)
			require.Len(t, reports, row.total, name)
		})
	}
}
