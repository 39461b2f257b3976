// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"encoding/json"
	"fmt"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cluster/conductor/drivers"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/hostrange"
	"ferrite/node/enroll"
)

// These bound the warnings about shared BMCs.
const (
	sharingBytes  = 200 // of the host ranges in one
	sharingGroups = 5
)

// bmcChanges returns the members of driver_info by which a patch leads a node to another machine. A removed member is nil.
func bmcChanges(ops []client.Op) map[string]any {
	changes, keys := map[string]any{}, enroll.MachineKeys(drivers.Skills().Drivers)
	for _, op := range ops {
		value := op.Value
		if raw, typed := value.(json.RawMessage); typed {
			_ = json.Unmarshal(raw, &value) // parse has checked it
		}
		whole, _ := value.(map[string]any)
		for _, key := range keys {
			switch op.Path {
			case "/driver_info":
				changes[key] = whole[key]
			case "/driver_info/" + key:
				changes[key] = value
			}
		}
	}
	return changes
}

// warnOfSharedBMCs warns if a patch gives nodes the same BMC. That is no error, because two nodes exchange their addresses in two commands.
func warnOfSharedBMCs(c *cobra.Command, api *client.Client, names []string, ops []client.Op) {
	changes := bmcChanges(ops)
	if len(changes) == 0 {
		return
	}
	enrolled, err := readEnrolled(c.Context(), api, enroll.BMCFields)
	if err != nil {
		ui.Warn(c.ErrOrStderr(), "It is not known whether another node has the same BMC: "+ui.OneLine(err))
		return
	}
	for i, group := range enroll.SharedAfter(enrolled, names, changes, drivers.Skills()) {
		if i == sharingGroups {
			ui.Warn(c.ErrOrStderr(), "This change gives more nodes the BMC of another one.")
			return
		}
		ui.Warn(c.ErrOrStderr(), fmt.Sprintf("This change gives the nodes %s the same BMC. If that is a mistake, correct it before you use them.",
			hostrange.Shorten(hostrange.Fold(group), sharingBytes)))
	}
}
