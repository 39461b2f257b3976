// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/hostrange"
	"ferrite/internal/text/prose"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// markedNames bounds the host ranges of the warning about marks, in bytes.
const markedNames = 2000

// unsetsRetired reports whether an operation leaves a node without the flag retired.
func unsetsRetired(op client.Op) bool {
	if op.Path != "/retired" {
		return false
	}
	text, _ := json.Marshal(op.Value) // it is text, or came from JSON
	retires, _ := wire.ParseBool("retired", strings.Trim(string(text), `"`))
	return !retires
}

// announceLiftedMarks names the machines that were enrolled as in use, because unsetting retired lifts their mark too (F2). A person who
// has typed a selector is asked, and a script goes on.
func (s *fieldChange) announceLiftedMarks(c *cobra.Command, api *client.Client, names []string) {
	var marked []string
	err := cmdutil.ForNamed(c.Context(), api, names, []string{"retired_reason", "provision_state"}, func(ident string, n *client.Node) {
		if strings.HasPrefix(n.RetiredReason, node.InUsePrefix) && n.ProvisionState != node.Active { // an adopted machine stays in use
			marked = append(marked, ident)
		}
	})
	const consequence = `unsetting retired lifts the mark "enrolled as in use". A machine that has not been adopted then counts as free, and may be erased.`
	switch {
	case err != nil:
		ui.Warn(c.ErrOrStderr(), fmt.Sprintf("The nodes cannot be read (%s). If one was enrolled as in use, %s", ui.OneLine(err), consequence))
		s.Question = "Lift any such mark?"
	case len(marked) > 0:
		ui.Warn(c.ErrOrStderr(), hostrange.Shorten(hostrange.Fold(marked), markedNames)+": "+consequence)
		s.Question = fmt.Sprintf("Lift the mark of %s in use?", prose.Count(len(marked), "machine"))
	}
	s.OnlyIfTyped = true
	if !batch.Selects(c) {
		s.Question = ""
	}
}
