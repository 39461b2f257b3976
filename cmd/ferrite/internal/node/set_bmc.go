// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/ui"
	"ferrite/conductor"
	"ferrite/fleet/enroll"
	"ferrite/internal/hostrange"
)

// sharingNames bounds the host ranges of the warning about a shared BMC, in bytes.
const sharingNames = 200

func setsBMC(op client.Op) bool {
	return op.Op == "add" && (op.Path == "bmc" || op.Path == "bmc_port")
}

// warnOfSharedBMC warns if a node has been given the BMC of another one. That is no error, because two nodes exchange their addresses
// in two commands.
func warnOfSharedBMC(c *cobra.Command, api *client.Client, name string) {
	n, err := api.GetNode(c.Context(), name)
	var enrolled []enroll.Enrolled
	if err == nil {
		enrolled, err = enrolledNodes(c.Context(), api)
	}
	if err != nil {
		ui.Warn(c.ErrOrStderr(), "It is not known whether another node has the same BMC: "+ui.OneLine(err))
		return
	}
	if others := enroll.SharingBMC(enrolled, n.UUID, conductor.Skills()); len(others) > 0 {
		ui.Warn(c.ErrOrStderr(), fmt.Sprintf("%s now has the same BMC as %s. If the address is mistyped, correct it before you use either node.",
			name, hostrange.Shorten(hostrange.Fold(others), sharingNames)))
	}
}
