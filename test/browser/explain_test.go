// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/cluster/clusterkey"
	"ferrite/internal/sim"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

func TestTheDashboardTheCommandAndTheAPIHaveTheSameSentences(t *testing.T) {
	r := newRack(t, 1, fastChecks...)
	r.machines.BMC(0).Break("", sim.LostSupply)
	r.move("r1n1", "inspect", node.Manageable)
	r.move("r1n1", "provide", node.Available)
	sh := newShell(t, r.url())
	sh.run("node", "deploy", "r1n1", "--image", "debian", "--wait")
	testwait.Within(t, patience, "only that problem is listed", func() bool {
		report, err := r.api.Problems(t.Context(), client.ProblemQuery{Selector: "*"})
		return err == nil && len(report.Causes) == 1 && report.Causes[0].Cause == "Power supply 2: input lost"
	})

	const (
		sentence = "r1n1 is in use. It will be switched off, and /dev/sda overwritten. Its system will be replaced. The image is debian."
		notice   = "r1n1: The machine has 1 critical problem (Power supply 2: input lost)."
	)
	plan, err := r.api.Plan(t.Context(), client.JobRequest{Selector: "r1n1", Verb: "provision", Target: "rebuild"})
	require.NoError(t, err)
	assert.Equal(t, []client.PlanLoss{{Sentence: sentence}}, plan.Text.Losses)
	assert.Equal(t, []string{notice}, plan.Warnings)

	p := browse(t, r.url()+"/ui/#node=r1n1")
	p.sees("#provision", "^active$")
	p.press("v")
	p.click("Rebuild")
	p.sees(".losses p", "^"+regexp.QuoteMeta(sentence)+"$")
	p.sees("dialog p", "^"+regexp.QuoteMeta(notice)+"$")
	p.audit("rebuild")
	p.click("Cancel")

	out, err := sh.command("node", "rebuild", "r1n1", "--wait").CombinedOutput()
	require.NoError(t, err, string(out))
	assert.Contains(t, string(out), sentence+"\n")
	assert.Contains(t, string(out), notice+"\n")

	closed := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusForbidden) }))
	defer closed.Close()
	unread := closed.URL + "/os.raw" // the conductor leaves it to the agent, which fails
	out, err = sh.command("node", "rebuild", "r1n1", "--image", unread, "--checksum", strings.Repeat("0", 64), "--wait").CombinedOutput()
	require.Error(t, err)
	assert.Contains(t, string(out), "The image is "+unread+".\n", "the new one")
	advice, err := r.api.Advice(t.Context(), client.Failure{}, "r1n1")
	require.NoError(t, err)
	next := regexp.MustCompile("NODES?").ReplaceAllString(advice["r1n1"].Text+": "+advice["r1n1"].Command, "r1n1")
	assert.Regexp(t, "still in use; do not undeploy.*: ferrite node rebuild r1n1", next)
	assert.Contains(t, string(out), "next: "+next+"\n")
	assert.Contains(t, sh.run("node", "show", "r1n1"), "next: "+next+"\n")
	p.sees("#next", "^Next: "+regexp.QuoteMeta(next)+"$")
	p.audit("rebuild-failed")
	p.auditOnPhone("rebuild-failed")
}

func TestASelectorChoosesTheSameNodesInTheDashboard(t *testing.T) {
	s := newSite(t, 1).enroll(4, 4)
	for _, trait := range []string{"r1n1/traits/CUSTOM_GPU", "r1n2/traits/CUSTOM_GPU", "r1n2/traits/CUSTOM_TEST", "r1n3/traits/CUSTOM_TEST"} {
		s.call("PUT", "nodes/"+trait, nil)
	}
	s.set("r1n1", "owner", "Lab")
	s.set("r1n2", "owner", "lab")
	s.set("r1n4", "name", "r1n10")

	sh := newShell(t, s.url())
	p := browse(t, s.url()+"/ui/")
	for query, want := range map[string]string{
		"trait=CUSTOM_GPU trait=CUSTOM_TEST": "r1n2",
		"trait=CUSTOM_GPU,CUSTOM_TEST":       "r1n1 r1n2 r1n3",
		"owner=Lab":                          "r1n1",
		`owner="*ab"`:                        "r1n1 r1n2",
		"r1n1 r1n3 power=on":                 "r1n1 r1n3",
		"!r1n1 trait!=CUSTOM_TEST":           "r1n10",
	} {
		listed := sh.run("node", "list", "--select", query, "--fields", "name", "-o", "csv")
		assert.ElementsMatch(t, strings.Fields("name "+want), strings.Fields(listed), query)
		p.finds(query, want)
	}

	p.finds("state!=activ", "")
	p.sees(".no-nodes", `is never "activ"`)
	p.finds("trait:CUSTOM_GPU trait:CUSTOM_TEST", "r1n1 r1n2 r1n3")
	p.finds("owner=lab trait:CUSTOM_TEST", "r1n2")
	s.set("r1n3", "owner", "lab")
	p.sees("tbody", "r1n2[^]*r1n3")
}

func TestTheMaintenanceOfSeveralNodesNamesOtherHolds(t *testing.T) {
	s := newSite(t, 1).enroll(2, 2)
	s.call("PUT", "x/nodes/r1n1/suspicion", object{"reason": "wrong serial " + markup})

	p := browse(t, s.url()+"/ui/#nodes")
	p.sees("#total", "^2 nodes")
	p.press("a", "m")
	p.click("Clear maintenance")
	p.ticks("All causes")
	p.sees("dialog .error", "^r1n1: .*wrong serial")
	p.sees(".losses", "r1n1 would refuse the request now")
	p.audit("other-holds")
}

func TestEndingTheMaintenanceOfAMachineThatMayBeInUseAsksFirst(t *testing.T) {
	s := newSite(t, 1).enroll(1, 1)
	s.move("r1n1", "provide", node.Available)
	s.call("PUT", "x/nodes/r1n1/suspicion", object{"reason": "somebody's system"})

	p := browse(t, s.url()+"/ui/#node=r1n1")
	p.click("Maintenance")
	p.click("Clear maintenance")
	p.sees("dialog", "may be in use[^]*overwrites its system")
	p.audit("may-be-in-use")
	assert.Equal(t, "true", s.field("r1n1", "maintenance"))

	p.click("Clear it anyway")
	p.sees("body", "Clear maintenance: accepted")
	assert.Equal(t, "false", s.field("r1n1", "maintenance"))
}

func TestALongDialogShowsItsButtonsOnALaptop(t *testing.T) {
	s := newSite(t, 1).enroll(8, 8)
	for i := range 8 {
		s.call("PUT", fmt.Sprintf("nodes/r1n%d/maintenance", i+1), object{"reason": fmt.Sprint("ticket ", i)})
	}

	p := browse(t, s.url()+"/ui/")
	p.do(chromedp.EmulateViewport(1280, 800))
	p.sees("#connection", "live")
	p.press("a", "m")
	p.click("Clear maintenance")
	p.ticks("All causes")
	p.sees("dialog .error", "^r1n8")
	p.audit("long-dialog")
	assert.True(t, eval[bool](p, `$("dialog [type=submit]").getBoundingClientRect().bottom <= $("dialog").getBoundingClientRect().bottom`))
}

func TestFreeingAfterARestoreOffersTheCleaning(t *testing.T) {
	key := writeFile(t, "key", clusterkey.New())
	flags := []string{"--cluster-key-file", key, "--sync-power-state-interval", "1s"}
	s := newSite(t, 1, flags...).enroll(2, 0)
	for _, name := range []string{"r1n1", "r1n2"} {
		s.move(name, "manage", node.Manageable)
		s.move(name, "provide", node.Available)
	}
	backup, restored, sh := filepath.Join(t.TempDir(), "backup"), t.TempDir(), newShell(t, s.url())
	sh.run("backup", backup)
	s.conductors[0].kill()
	sh.run("restore", backup, "--name", "c1", "--data-dir", restored, "--cluster-key-file", key)
	s = newSite(t, 1, append(flags, "--data-dir", restored)...)
	testwait.Within(t, patience, "the machines are read", func() bool {
		return strings.Contains(newShell(t, s.url()).run("node", "list", "--select", "restore_hold=off", "--fold"), "r1n[1-2]")
	})

	p := browse(t, s.url()+"/ui/")
	free := func(name, choice, result string) {
		p.visit("#node=" + name)
		p.sees("body", name+"[^]*may be in use")
		p.click("Maintenance")
		p.click("Free after a restore")
		p.choose("disks", choice)
		assert.NotContains(t, eval[string](p, "document.body.innerText"), "Nothing is lost")
		p.fill("[name=typed_name]", name)
		p.audit("free")
		p.press(kb.Enter)
		p.sees("body", result)
		assert.Equal(t, "false", s.field(name, "maintenance"))
	}
	free("r1n1", "^Clean", "Cleaning 1 of 1 node")
	assert.Equal(t, "true", s.field("r1n2", "maintenance"))
	free("r1n2", "^Offer", "Free after a restore: accepted")
}

func TestAJobThatDoesNotWaitIsOnlyAccepted(t *testing.T) {
	const id = "11111111-0000-4000-8000-000000000001"
	s := newSite(t, 1).enroll(2, 2)
	s.call("POST", "x/bulk", object{"uuid": id, "selector": "r1n1", "verb": "power", "target": "power on", "wait": false})

	p := browse(t, s.url()+"/ui/#job="+id)
	p.sees(".sheet .entry", "1 accepted")
	p.sees(".sheet tbody", "accepted")
}
