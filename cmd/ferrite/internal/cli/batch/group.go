// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"fmt"
	"strings"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/hostrange"
)

// This file words what several nodes have in common, for people.

// nodeMark stands for a node in a reason. No reason has it, because ui.Plain removes control characters.
const nodeMark = "\x00"

// foldedBytes bounds the names that replace a nodeMark.
const foldedBytes = 200

// markedReason is nodeReason with a mark where the text names the node itself.
func markedReason(err error, name, uuid string) string {
	text := cmdutil.WithName(wholeReason(err, name), &client.Node{UUID: uuid}, nodeMark)
	text = uuidText.ReplaceAllString(text, "...")
	name = ui.Plain(name)
	return strings.NewReplacer(" "+name, " "+nodeMark, `"`+name, `"`+nodeMark, name, "...").Replace(text)
}

// withNodes puts some nodes in place of the marks, quoted so that a command in the text can be pasted.
func withNodes(marked string, names []string) string {
	folded := ui.Plain(hostrange.Fold(names))
	if len(folded) > foldedBytes {
		return strings.ReplaceAll(marked, nodeMark, "NODES")
	}
	return strings.NewReplacer(`"`+nodeMark, `"`+folded, nodeMark, "'"+folded+"'").Replace(marked)
}

// sharedReason returns the reason of some nodes with their names in it; "" = they have no such text in common.
func (all failedNodes) sharedReason(names []string) (shared string) {
	for _, name := range names {
		f := all[name]
		if f.record == nil {
			return ""
		}
		marked := markedReason(f.err, name, f.record.UUID)
		if shared != "" && marked != shared {
			return ""
		}
		shared = marked
	}
	return withNodes(shared, names)
}

// Share counts some of a command's nodes, like "2 of 5 nodes".
func Share(some, total int) string {
	if some == 1 && total == 1 {
		return "1 node"
	}
	return fmt.Sprintf("%d of %d nodes", some, total)
}
