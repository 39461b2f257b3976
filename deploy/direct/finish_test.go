// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/node"
)

// noPermit makes every attempt to command the agent fail.
type noPermit struct{}

func (noPermit) OK(context.Context) error { return bmc.ErrPermit }
func (noPermit) Live() bool               { return false }

func TestNewOwnerDoesNotRepeatTheLastCommands(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		step, last string
		want       error
	}{
		{"prepare_instance_boot", "install_bootloader", nil},
		{"prepare_instance_boot", "get_partition_uuids", bmc.ErrPermit},
		{"tear_down_agent", "power_off", nil},
		{"tear_down_agent", "", nil}, // the machine is off
	} {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if c.last == "" {
				panic(http.ErrAbortHandler)
			}
			command := fmt.Sprintf(`"id":"1","command_name":%q,"command_status":"SUCCEEDED","command_result":{}`, c.last)
			fmt.Fprintf(w, `{"started_at":1,"commands":[{%s}],%[1]s}`, command)
		}))
		t.Cleanup(s.Close)
		n := &node.Node{Intent: &node.Intent{}, DriverInternalInfo: map[string]any{"agent_url": s.URL}}
		_, err := newRunner(Config{}).RunStep(t.Context(), bmc.StepCall{Node: n, Step: node.StepSpec{Interface: "deploy", Step: c.step}, Permit: noPermit{}, Again: true})
		require.ErrorIs(t, err, c.want, "%+v", c)
	}
}

func TestBootLoaderIsATaskWithATimeLimit(t *testing.T) {
	t.Parallel()
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"started_at":1,"commands":[{"id":"1","command_name":"install_bootloader","command_status":"RUNNING"}]}`)
	}))
	t.Cleanup(s.Close)
	r, step := newRunner(Config{}), node.StepSpec{Interface: "deploy", Step: "prepare_instance_boot"}
	n := &node.Node{Intent: &node.Intent{}, DriverInternalInfo: map[string]any{"agent_url": s.URL}}
	res, err := r.RunStep(t.Context(), bmc.StepCall{Node: n, Step: step, Permit: noPermit{}, Again: true})
	require.NoError(t, err)
	require.Equal(t, "1", res.Task)

	r.waited.Store("1", true) // the long poll is over
	n.Intent, n.Paused = nil, &node.Intent{Phased: time.Now()}
	res, err = r.FollowStep(t.Context(), n, step, "1")
	require.NoError(t, err)
	require.Equal(t, "1", res.Task)

	n.Paused.Phased = time.Now().Add(-bootLoaderTimeout)
	_, err = r.FollowStep(t.Context(), n, step, "1")
	require.ErrorContains(t, err, "install_bootloader has not ended after 10m")
}

func TestAgentLostAtTheBootLoader(t *testing.T) {
	t.Parallel()
	s := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }))
	t.Cleanup(s.Close)
	n := &node.Node{Intent: &node.Intent{}, DriverInternalInfo: map[string]any{"agent_url": s.URL}}
	call := bmc.StepCall{Node: n, Step: node.StepSpec{Interface: "deploy", Step: "prepare_instance_boot"}}
	_, err := newRunner(Config{}).RunStep(t.Context(), call)
	require.ErrorIs(t, err, bmc.ErrGone)

	n.InstanceInfo = map[string]any{"image_type": "partition"}
	_, err = newRunner(Config{}).RunStep(t.Context(), call)
	require.Error(t, err)
	require.NotErrorIs(t, err, bmc.ErrGone)
}

func TestAnAgentGetsNoRootForAnImagesGRUB(t *testing.T) {
	t.Parallel()
	for allowed, want := range map[bool]string{false: `"root_uuid":null`, true: `"root_uuid":"0x1234abcd"`} {
		sent := make(chan string, 2)
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			sent <- string(body)
			fmt.Fprint(w, `{"id":"1","command_name":"any","command_status":"SUCCEEDED","command_result":{"root uuid":"0x1234abcd"}}`)
		}))
		t.Cleanup(s.Close)
		n := &node.Node{Intent: &node.Intent{}, DriverInternalInfo: map[string]any{"agent_url": s.URL}}
		call := bmc.StepCall{Node: n, Step: node.StepSpec{Interface: "deploy", Step: "prepare_instance_boot"}, Permit: &onePermit{}}
		_, err := newRunner(Config{BIOSBootLoader: allowed}).RunStep(t.Context(), call)
		require.NoError(t, err)
		require.Contains(t, <-sent, "get_partition_uuids")
		require.Contains(t, <-sent, want)
	}
}

func TestForcedOutOfBandRebootOnlySyncsTheAgent(t *testing.T) {
	t.Parallel()
	sent := make(chan string, 1)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		sent <- string(body)
		fmt.Fprint(w, `{"id":"1","command_name":"sync","command_status":"SUCCEEDED"}`)
	}))
	t.Cleanup(s.Close)
	n := &node.Node{Intent: &node.Intent{}, DriverInfo: map[string]any{"deploy_forces_oob_reboot": "True"}, DriverInternalInfo: map[string]any{"agent_url": s.URL}}
	_, err := newRunner(Config{}).RunStep(t.Context(), bmc.StepCall{Node: n, Step: node.StepSpec{Interface: "deploy", Step: "tear_down_agent"}, Permit: &onePermit{}})
	require.NoError(t, err)
	require.Contains(t, <-sent, "standby.sync")
}
