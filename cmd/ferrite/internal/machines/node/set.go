// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/textfile"
	"ferrite/node/enroll"
)

// fieldChange is what "node set" was asked for.
type fieldChange struct {
	batch.Runner
	unset              []string
	user, passwordFile string
}

func newSet(a *cmdutil.API) *cobra.Command {
	s := &fieldChange{Runner: batch.Runner{API: a}}
	c := &cobra.Command{
		Use: "set TARGETS... KEY=VALUE...", Short: "Change fields of nodes, or the login of their BMCs",
		Long: `Change fields of nodes. Each node gets all changes or none.

Keys: bmc, bmc_port, bmc_user, bmc_password, any field such as name or resource_class, and members such as extra.rack.
KEY=VALUE stores text; KEY:=JSON stores a number, a boolean, a list or an object. A new login changes what Ferrite
sends, not the account on the BMC. driver=redfish also changes the interfaces, and keeps the login and, without bmc, the host.

ip (like 10.0.0.7/24), gateway, dns, ip_mac, bond, bond_mode and vlan change network_data, for the next deployment. For several
nodes, ip is a range in the order of their names, like '10.0.0.[11-50]/24'.

retired=false also lifts the mark of a machine that was enrolled as in use, which may then be erased. The command names such nodes,
and asks first if you type it with --select.` + batch.JobHelp,
		Example: "  ferrite node set 'r07n[01-40]' resource_class=gpu extra.rack=r07 properties.cpus:=64\n" +
			"  ferrite node set 'r07n[01-40]' 'ip=10.0.0.[11-50]/24' gateway=10.0.0.254 bond=eno1,eno2 vlan=100\n" +
			"  ferrite node set --select 'r07*' --bmc-user admin --bmc-password-file pw\n" +
			"  ferrite node set r07n09 --unset extra.ticket",
		RunE:        a.Run(s.set, client.WithVersion("latest")),
		Annotations: map[string]string{cmdutil.CompleteAs: "TARGETS..."},
	}
	f := c.Flags()
	f.StringArrayVar(&s.unset, "unset", nil, "key to remove if present, or to reset to its default; may be repeated")
	f.StringVar(&s.user, "bmc-user", "", "user of the BMCs")
	f.StringVar(&s.passwordFile, "bmc-password-file", "", "file that holds that user's password")
	s.Bind(c)
	s.BindJob(c)
	return c
}

func (s *fieldChange) set(c *cobra.Command, api *client.Client, args []string) error {
	ops, ranges, err := s.parse(args)
	if err != nil {
		return cmdutil.Usage(err)
	}
	_, names, err := s.VerbAndNodes(c, append([]string{"set"}, ranges...), nil)
	if err != nil {
		return err
	}
	ops, networks, err := s.splitAddress(c, api, names, ops)
	if err != nil {
		return cmdutil.Explain(err, s.API)
	}
	idempotent := len(s.unset) == 0
	for _, op := range ops {
		key := op.Path
		if op.Op == "add" && (key == "name" || key == "bmc") && len(names) > 1 {
			return cmdutil.Usagef("each node needs its own %s: wanted one node, found %d", key, len(names))
		}
		idempotent = idempotent && key != "name"
	}

	patches, err := s.patchesFor(c, api, names, ops)
	if err != nil {
		return err
	}
	ops = patches.first
	if slices.ContainsFunc(ops, unsetsRetired) {
		s.announceLiftedMarks(c, api, names)
	}
	if len(names) > 1 || batch.Selects(c) {
		api = api.InBatch().SelectedBy(s.ReasonTerms())
		s.Notices = s.Notices || slices.ContainsFunc(ops, func(op client.Op) bool { return op.Path == "/maintenance" })
	}
	warnOfSharedBMCs(c, api, names, ops)
	if networks == nil && !patches.differ {
		s.OfferJob(api, client.JobRequest{Verb: "patch", Patch: tolerateMissing(ops)}, "changed")
	} else if s.DryRun() {
		s.Yes = true
	}
	return s.Run(c, "set", names, func(ctx context.Context, name string) (string, error) {
		ops, err := patches.of(ctx, api, name)
		if err != nil {
			return "", cmdutil.Explain(err, s.API)
		}
		if networks != nil && s.DryRun() {
			return "would get the request", nil
		} else if networks != nil {
			ops = append(slices.Clip(ops), client.Op{Op: "add", Path: "/network_data", Value: networks[name]})
		}
		return "changed", cmdutil.Explain(s.Retry(ctx, idempotent, func() error {
			return s.patch(ctx, c, api, name, tolerateMissing(ops))
		}), s.API)
	})
}

// patch shows the error that the conductor gives a node for its new login.
func (s *fieldChange) patch(ctx context.Context, c *cobra.Command, api *client.Client, name string, ops []client.Op) error {
	if s.passwordFile == "" && s.user == "" {
		_, err := api.Patch(ctx, name, ops...)
		return err
	}

	before, err := api.GetNode(ctx, name)
	if err != nil {
		return err
	}
	after, err := api.Patch(ctx, name, ops...)
	if err == nil && after.LastError != "" && !strings.Contains(before.LastError, after.LastError) {
		ui.Warn(c.ErrOrStderr(), name+": "+after.LastError)
	}
	return err
}

// freeFormMember matches the path of a member of an object that takes any key and value.
var freeFormMember = regexp.MustCompile(`^/(extra|properties|driver_info|instance_info)/`)

// tolerateMissing adds each member just before its removal, because JSON Patch refuses to remove a missing one. The patch stays atomic.
func tolerateMissing(ops []client.Op) (out []client.Op) {
	for _, op := range ops {
		if op.Op == "remove" && freeFormMember.MatchString(op.Path) {
			out = append(out, client.Op{Op: "add", Path: op.Path, Value: ""})
		}
		out = append(out, op)
	}
	return out
}

// parse separates changes from host ranges. Each operation still has its key in place of a path. Errors quote no value, which may be a password.
func (s *fieldChange) parse(args []string) (ops []client.Op, ranges []string, err error) {
	add := func(key string, value any) {
		ops = append(ops, client.Op{Op: "add", Path: enroll.TypedKey(key), Value: value})
	}
	for _, key := range s.unset {
		ops = append(ops, client.Op{Op: "remove", Path: enroll.TypedKey(key)})
	}
	var lastKey string // of the latest assignment that follows a target
	for _, arg := range args {
		key, value, assigns := strings.Cut(arg, "=")
		key, typed := strings.CutSuffix(key, ":")
		switch {
		case !assigns || strings.ContainsAny(key, "#\n"): // a list of hosts may have = in a comment
			if lastKey != "" {
				return nil, nil, fmt.Errorf("wanted KEY=VALUE after %.40q, found a word without =: quote a value with spaces, and name all nodes first", lastKey)
			}
			ranges = append(ranges, arg)
			continue
		case !typed:
			add(key, value)
		case json.Valid([]byte(value)):
			add(key, json.RawMessage(value))
		default:
			return nil, nil, fmt.Errorf("%.40q: wanted JSON after :=; use = for text", key)
		}
		if len(ranges) > 0 {
			lastKey = key
		}
	}
	if s.user != "" {
		add("bmc_user", s.user)
	}
	if s.passwordFile != "" {
		password, err := textfile.ReadPassword(s.passwordFile)
		if err != nil {
			return nil, nil, fmt.Errorf("--bmc-password-file: %w", err)
		}
		add("bmc_password", password)
	}
	if len(ops) == 0 {
		return nil, nil, errors.New("no change is given: wanted KEY=VALUE, --unset, --bmc-user or --bmc-password-file")
	}
	return ops, ranges, nil
}
