// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cluster/conductor/drivers"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/node/enroll"
)

// powerPatches are one change as a patch for each power interface, because those have their own names for keys like bmc_user.
type powerPatches struct {
	byPower map[string][]client.Op
	first   []client.Op
	differ  bool // then no job can carry them
}

// of returns the patch of a node.
func (p powerPatches) of(ctx context.Context, api *client.Client, name string) ([]client.Op, error) {
	if !p.differ {
		return p.first, nil
	}

	n, err := api.GetNode(ctx, name)
	if err != nil {
		return nil, err
	}
	ops, known := p.byPower[n.PowerInterface]
	if !known {
		return nil, fmt.Errorf("its power interface is now %q: repeat the command", n.PowerInterface)
	}
	return ops, nil
}

// patchesFor turns changes that have keys in place of paths into the patches of the named nodes.
func (s *fieldChange) patchesFor(c *cobra.Command, api *client.Client, names []string, changes []client.Op) (powerPatches, error) {
	p := powerPatches{byPower: map[string][]client.Op{}}
	powers, err := powerInterfaces(c.Context(), api, names, changes)
	if err != nil {
		return p, cmdutil.Explain(err, s.API)
	}
	chooseOne := fmt.Sprintf("found %s: take one driver at a time, as with --select driver=ipmi", strings.Join(powers, ", "))

	var warnings []string
	for i, power := range powers {
		ops, more, err := patchFor(power, changes)
		if err != nil && len(powers) > 1 {
			return p, cmdutil.Usagef("%v; the change must suit each power interface, %s", err, chooseOne)
		} else if err != nil {
			return p, cmdutil.Usage(err)
		}

		if i == 0 {
			p.first = ops
		}
		p.byPower[power] = ops
		p.differ = p.differ || !reflect.DeepEqual(ops, p.first)
		warnings = append(warnings, slices.DeleteFunc(more, func(w string) bool { return slices.Contains(warnings, w) })...)
	}

	if p.differ && slices.ContainsFunc(jobFlags, c.Flags().Changed) {
		return p, cmdutil.Usagef("a job with BMC settings needs one power interface, %s, or leave out --wave-size, --max-failures and --detach", chooseOne)
	}
	ui.Warn(c.ErrOrStderr(), warnings...)
	return p, nil
}

// jobFlags ask for a job, which sends the same patch to all nodes.
var jobFlags = []string{"wave-size", "max-failures", "detach"}

// patchFor returns the patch for the nodes of one power interface.
func patchFor(power string, changes []client.Op) (ops []client.Op, warnings []string, err error) {
	for _, op := range changes {
		key := op.Path
		if op.Path, err = enroll.PatchPath(key, power, drivers.Skills()); err != nil {
			return nil, nil, err
		}
		if op.Op == "add" {
			var more []string
			if op.Value, more, err = enroll.PatchValue(key, op.Value, power, drivers.Skills()); err != nil {
				return nil, nil, err
			}
			warnings = append(warnings, more...)
		}
		ops = append(ops, op)
	}
	return ops, warnings, nil
}

// powerInterfaces returns those that the nodes have after the changes, or only "" if no change depends on them.
func powerInterfaces(ctx context.Context, api *client.Client, names []string, changes []client.Op) ([]string, error) {
	var power string
	if i := slices.IndexFunc(changes, func(op client.Op) bool { return op.Path == "driver" }); i >= 0 {
		driver, _ := changes[i].Value.(string)
		power = enroll.PowerOfDriver(driver, clusterCatalog(ctx, api, driver))
	}
	matters := slices.ContainsFunc(changes, func(op client.Op) bool { return enroll.DependsOnDriver(op.Path) })
	if power != "" || !matters {
		return []string{power}, nil
	}

	found := map[string]bool{}
	err := cmdutil.ForNamed(ctx, api, names, []string{"power_interface"}, func(_ string, n *client.Node) { found[n.PowerInterface] = true })
	if err != nil {
		return nil, err
	}
	if len(found) == 0 {
		return nil, batch.NoSuchNodes(ctx, api, "set", slices.Sorted(slices.Values(names)), len(names))
	}
	return slices.Sorted(maps.Keys(found)), nil
}
