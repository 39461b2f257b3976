// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"bufio"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
)

func TestSilentBMCsShareALine(t *testing.T) {
	t.Parallel()
	report := func(form string) string {
		o := newOutcomes()
		o.add("n1", "", errors.New("BMC 10.1.7.1:623: no answer"))
		o.add("n2", "", errors.New("BMC [fd00::2]:623: no answer"))
		o.add("n3", "", errors.New("BMC 10.1.7.3:623: wrong password"))
		var out strings.Builder
		c := &cobra.Command{}
		c.SetOut(&out)
		require.ErrorContains(t, (&Runner{Output: form}).report(c, "enroll", []string{"n1", "n2", "n3"}, o), "3 of 3")
		return out.String()
	}
	assert.Equal(t, "n[1-2] failed: BMC ...:623: no answer\nn3 failed: BMC 10.1.7.3:623: wrong password\n", report("table"))
	assert.Contains(t, report("json"), "BMC 10.1.7.1:623: no answer")
}

func TestSlowNodesAreNamed(t *testing.T) {
	t.Parallel()
	o := newOutcomes()
	o.add("n1", "manageable", nil)
	o.add("n4", "", errors.New("wrong password"))
	r, w := io.Pipe()
	defer o.sayPending(w, 0, []string{"n1", "n2", "n3", "n4"})()
	line, err := bufio.NewReader(r).ReadString('\n')
	require.NoError(t, err)
	assert.Equal(t, "still waiting for 2 of 4 nodes: n[2-3]\n", line)
}

func TestAFailureBeginsWithNodesAndCause(t *testing.T) {
	t.Parallel()
	const text = `wanted provision state "active", found provision state "deploy failed" and power state "power on": ` +
		`Failed to deploy node 5eed0000-0000-4000-8000-000000000015 in phase "deploy.write_image": the disk is full. Details: after `
	report := func(form string) string {
		o := newOutcomes()
		o.add("n1", "", errors.New(text+"3 s"))
		o.add("n2", "", errors.New(text+"4 s"))
		o.add("n3", "power on", nil)
		var out strings.Builder
		c := &cobra.Command{}
		c.SetOut(&out)
		m := Runner{Output: form, Labels: map[string]string{"power on": "rebooted"}}
		require.ErrorContains(t, m.report(c, "deploy", []string{"n1", "n2", "n3"}, o), "2 of 3")
		return out.String()
	}
	assert.Equal(t, `rebooted: n3
n[1-2] failed: the disk is full
  state: deploy failed, power on (expected provision state "active")
  step: writing the image [deploy.write_image]
  details: after ... s
`, report("table"))
	assert.Contains(t, report("json"), strings.ReplaceAll(text, `"`, `\"`)+"4 s")
	assert.Contains(t, report("json"), `"end": "power on"`)
}

func TestAJobNamesItsNodesInTheirErrors(t *testing.T) {
	t.Parallel()
	failed := func(digit, text string) *client.JobNode {
		uuid := "5eed0000-0000-4000-8000-00000000000" + digit
		return &client.JobNode{Name: "n" + digit, UUID: uuid, State: "failed", Error: strings.ReplaceAll(text, "UUID", uuid)}
	}
	const shared = `node "UUID" is busy: run "ferrite node show UUID"`
	assert.Equal(t, map[string][]string{
		`failed (node "n[1-2]" is busy: run "ferrite node show 'n[1-2]'")`: {"n1", "n2"},
		"failed (Firmware update failed for node n3)":                      {"n3"},
	}, GroupJobNodes([]*client.JobNode{failed("1", shared), failed("2", shared), failed("3", "Firmware update failed for node UUID")}))
}

func TestTheRefusalOfALimitHasNoStatus(t *testing.T) {
	t.Parallel()
	failed := failedNodes{"n1": {err: &client.Error{Status: 503, Text: "A limit is reached."}}}
	assert.Contains(t, failed.reword(map[string][]string{"failed: A limit is reached. (503)": {"n1"}}), "failed: A limit is reached.")
}

func TestACommandInASharedReasonNamesAllNodes(t *testing.T) {
	t.Parallel()
	failed := failedNodes{}
	for _, name := range []string{"n1", "n2"} {
		failed[name] = failedNode{err: errors.New("run ferrite node set " + name + " x=y"), record: &client.Node{}}
	}
	assert.Contains(t, failed.reword(map[string][]string{"failed: run ferrite node set ... x=y": {"n1", "n2"}}), "failed: run ferrite node set 'n[1-2]' x=y")
}
