// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"github.com/spf13/cobra"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/node/inventory/selector"
)

// WarnOfIncomparable names the nodes that a selector leaves out because their firmware versions cannot be compared, and returns those
// warnings. If there are targets, it looks only at them.
func WarnOfIncomparable(c *cobra.Command, a *cmdutil.API, text string, targets []string) (warnings []string) {
	s, err := selector.Parse(text)
	if err != nil || !s.ComparesFirmware() {
		return nil
	}
	if !s.HasNames() { // otherwise the targets would widen the selector
		text = selectorOfValid(targets) + " " + text
	}
	api, err := a.Client()
	if err != nil {
		return nil
	}
	defer api.Close()
	warnings, _ = api.IncomparableFirmware(c.Context(), text) // the selection itself reports what is wrong
	ui.Warn(c.ErrOrStderr(), warnings...)
	return warnings
}
