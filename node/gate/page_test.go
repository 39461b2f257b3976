// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package gate

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

var update = flag.Bool("update", false, "write docs/development/PROTECTIONS.md anew")

const pagePath = "../../docs/development/PROTECTIONS.md"

func TestThePageIsTheTable(t *testing.T) {
	if *update {
		require.NoError(t, os.WriteFile(pagePath, []byte(page()), 0o644))
	}
	saved, err := os.ReadFile(pagePath)
	require.NoError(t, err)
	require.Equal(t, page(), string(saved), `run "make golden"`)
}

const pageHead = `# Protections

A protection is anything that makes Ferrite leave a machine alone. This page says exactly what each one stops, and the most serious comes first.
It is made from the table in [node/gate](../../node/gate/table.go). [Why is it refused?](../guides/REFUSALS.md) says what each one means, and how it ends.

- [All work passes this table](INVARIANTS.md#the-gate). A refusal gives the most serious protection, and names the others.
- An operation that meets a protection on its way fails, and says why. Only doubt puts it on hold instead.
- A machine that a reboot has switched off is always switched on again.

A protection belongs to the machine, so it can come from another node. The column "on" says which node has it: the node itself,
a [child](../guides/AUTOMATE.md#parents-and-children) that draws its power from the machine, its parent, a second node for the same machine, or another machine of the same BMC.

Ferrite knows a second node by its BMC's address and port, or by the [GUID or serial number](../reference/BMCS.md#which-machine-answers) that it has read over the other protocol.
A new host name is resolved only before the first command, so that request is accepted and then fails.

The column "it stops" says where a command comes from. A *flow* is an operation that runs as a list of steps, such as a deployment or a cleaning.
A *clean-up* is what Ferrite does after a flow has failed.

To *interrupt the machine* is to switch it off, reboot it, or take it down during a flow.
To *provision it* is to deploy, clean, service, rescue, undeploy or rebuild it, or to make its node available.
`

var relationWords = []struct {
	via  Relation
	text string
}{
	{Own, "the node itself"},
	{Child, "a child"},
	{Parent, "a parent"},
	{Second, "a second node"},
	{Peer, "a second node, if both show the use"},
	{Neighbour, "another machine of the BMC"},
}

var stageWords = map[Kind]string{
	Flashing: "while a flow runs it", Guarded: "after its flow", Staged: "while it waits for a boot",
	StagedForRestart: "while it waits for the BMC's restart", UpdatesBMC: "if it updates the BMC",
	GoesOffStaged: "while an update waits for the BMC's restart",
}

var originWords = []struct {
	from Origin
	text string
}{
	{anybody, "anything"},
	{anybody &^ CleanUp, "anything but a clean-up"},
	{Requests, "a request"},
	{Operator | Job, "a request that no parent or child makes"},
	{Job, "a job"},
	{Relative, "a parent or child"},
	{Installer, "the boot of an installer"},
	{Flow, "a flow"},
	{CleanUp, "a clean-up"},
	{Accepted, "a request that was accepted"},
	{Resumed, "a request after a takeover"},
	{PowerSync, "the power sync"},
}

func page() string {
	var b strings.Builder
	b.WriteString(pageHead)
	for _, about := range abouts {
		fmt.Fprintf(&b, "\n## %s\n", heading(about.Title))
		b.WriteString("\n| on | it stops | that would |\n|---|---|---|\n")
		for _, row := range table {
			if slices.ContainsFunc(row.Kinds, func(k Kind) bool { return slices.Contains(about.Kinds, k) }) {
				fmt.Fprintf(&b, "| %s | %s | %s |\n", holders(row), origins(row.From), stopped(row.Stops))
			}
		}
	}
	return b.String()
}

func heading(title string) string {
	if strings.Contains(title, "_") {
		return "`" + title + "`"
	}
	return strings.ToUpper(title[:1]) + title[1:]
}

func holders(row Row) string {
	var words []string
	for _, w := range relationWords {
		covered := w.via == Peer && row.Via&Second != 0
		if row.Via&w.via != 0 && !covered {
			words = append(words, w.text)
		}
	}
	var stages []string
	for _, kind := range row.Kinds {
		if stageWords[kind] != "" && len(row.Kinds) < len(firmware) {
			stages = append(stages, stageWords[kind])
		}
	}
	if len(stages) > 0 {
		words = append(words, strings.Join(stages, ", or "))
	}
	return strings.Join(words, ", ")
}

func origins(from Origin) string {
	var words []string
	for _, w := range originWords {
		if from&w.from == w.from {
			words, from = append(words, w.text), from&^w.from
		}
	}
	return strings.Join(words, ", ")
}

// groupWords names the acts that are usually stopped together. pageHead explains the names.
var groupWords = strings.NewReplacer(
	"switch the machine off; reboot it; take it down during a flow", "interrupt the machine",
	"deploy, clean, service or rescue; make the node available; undeploy or rebuild", "provision it",
)

func stopped(acts Acts) string {
	if acts.Has(Undeclared) {
		return "do anything but delete or release the node"
	}
	return groupWords.Replace(acts.String())
}
