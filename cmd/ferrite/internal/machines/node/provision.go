// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/consent"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/textfile"
	"ferrite/node"
	"ferrite/node/gate"
)

// awaitable are the provision verbs that --wait accepts.
var awaitable = []string{"active", "adopt", "deleted", "deploy", "inspect", "manage", "provide", "rebuild", "rescue", "undeploy", "unrescue"}

// abortVersion is the first microversion in which a deployment that waits can be aborted.
const abortVersion = "1.110"

func newProvision(a *cmdutil.API) *cobra.Command {
	m := &batch.Runner{API: a, Steps: &batch.Steps{}}
	var passwordFile string
	c := &cobra.Command{
		Use: "provision VERB TARGETS...", Short: "Change the provision state of nodes",
		Long: `Send a provision verb to nodes, and print the results. These verbs destroy data:

  deleted (undeploy)   ends the instance, and automated cleaning erases all disks but those in skip_block_devices
  provide              erases the same disks, if automated cleaning is on
  active, rebuild      overwrite the root disk with the node's image

Verbs: manage, provide, active (deploy), rebuild, deleted (undeploy), adopt, inspect, rescue, unrescue. Ironic's other verbs, such
as abort, work without --wait. With --wait, the steps of cleaning and deployment are shown as they run. "ferrite node deploy" and
"ferrite node rebuild" take an image, and "ferrite node clean" runs steps. For service, use the "baremetal" CLI.` + consent.Help + batch.JobHelp,
		Example: "  ferrite node provision manage 'r[01-10]n[01-20]' --wait --yes\n" +
			"  ferrite node provision provide node1,node2 --wait",
		RunE: func(c *cobra.Command, args []string) error {
			verb, names, err := m.VerbAndNodes(c, args, node.Verbs())
			if err != nil {
				return err
			}
			if (verb == node.VerbRescue) != (passwordFile != "") {
				return cmdutil.Usagef("rescue needs --rescue-password-file FILE, and no other verb takes it")
			}
			body := map[string]any{}
			if passwordFile != "" {
				body[node.RescuePassword], err = textfile.ReadPassword(passwordFile)
				if err != nil {
					return cmdutil.Usagef("--rescue-password-file: %w", err)
				}
			}
			return provision(c, m, "provision "+verb, verb, names, body)
		},
	}
	c.Flags().StringVar(&passwordFile, "rescue-password-file", "", `file that holds a password for the user "rescue" of the rescue system`)
	bindProvision(c, m)
	return c
}

func newUndeploy(a *cmdutil.API) *cobra.Command {
	return withVerb(a, &cobra.Command{
		Use: "undeploy TARGETS...", Short: "End the instances of nodes, and erase their disks",
		Long: `End the instances of nodes, and make the nodes available again. Automated cleaning ERASES ALL DISKS but those in
skip_block_devices. To install a node again and keep its data disks, use "ferrite node rebuild".`,
		Example: "  ferrite node undeploy r07n09 --dry-run\n" +
			"  ferrite node undeploy 'r07n[01-20]' --wait",
	})
}

func newInspect(a *cmdutil.API) *cobra.Command {
	return withVerb(a, &cobra.Command{
		Use: "inspect TARGETS...", Short: "Find out what hardware nodes have",
		Long: `Find out what hardware nodes have; "ferrite node inventory" then shows it. The nodes must be "manageable" ("ferrite node
provision manage"), and return to that state. An inspection by the agent reboots the machine. No disk is erased.`,
		Example: "  ferrite node inspect 'r07n[01-20]' --wait",
	})
}

// withVerb completes a command whose name is a provision verb.
func withVerb(a *cmdutil.API, c *cobra.Command) *cobra.Command {
	m := &batch.Runner{API: a, Steps: &batch.Steps{}}
	c.Long += consent.Help + batch.JobHelp
	c.RunE = func(c *cobra.Command, args []string) error {
		names, err := m.Nodes(c, args)
		if err != nil {
			return err
		}
		return provision(c, m, c.Name(), c.Name(), names, nil)
	}
	bindProvision(c, m)
	return c
}

func bindProvision(c *cobra.Command, m *batch.Runner) {
	m.BindWait(c)
	m.BindJob(c)
	m.BindExpected(c)
}

// provision sends a verb to nodes. what names the request as the user has typed it.
func provision(c *cobra.Command, m *batch.Runner, what, verb string, names []string, body map[string]any) error {
	if m.Wait && !slices.Contains(awaitable, verb) {
		return cmdutil.Usagef("--wait cannot wait for %q: wanted one of %s", verb, strings.Join(awaitable, ", "))
	}
	api, err := m.API.Client(client.WithLook(m.Observe), client.WithVersion(abortVersion))
	if err != nil {
		return err
	}
	defer api.Close()
	want := node.VerbEnd(verb)
	if !m.DryRun() && want != node.VerbEndFor(verb, true) {
		m.Ends = map[string]node.State{}
		forReadable(c.Context(), api, names, "retired", func(name string, n *client.Node) { m.Ends[name] = node.VerbEndFor(verb, n.Retired) })
	}
	m.OfferJob(api, client.JobRequest{Verb: "provision", Target: verb, Args: body}, m.Awaited(string(want)))
	m.Provision = verb
	if verb == node.TargetManage && m.Wait {
		defer warnFoundRunning(c, api, names)
	}
	return m.Run(c, what, names, func(ctx context.Context, name string) (string, error) {
		if err := m.Retry(ctx, false, func() error { return api.SetProvisionWith(ctx, name, verb, body) }); err != nil {
			return "", cmdutil.Explain(err, m.API)
		}
		want := cmp.Or(m.Ends[name], want)
		return m.Await(ctx, name, string(want), func(ctx context.Context) (*client.Node, error) { return api.WaitProvision(ctx, name, want) })
	})
}

// warnFoundRunning names the unmarked machines that verification has found running, and that "provide" would erase.
// It also names those that are held, as for a wrong serial number.
func warnFoundRunning(c *cobra.Command, api *client.Client, names []string) {
	plan, err := api.Plan(c.Context(), client.JobRequest{Selector: batch.SelectorOf(names), Verb: "provision", Target: "provide"})
	if err != nil { // it is advice, which that verb repeats
		return
	}
	for _, g := range plan.Groups {
		isHold := func(o client.Obstacle) bool { return gate.Kind(o.Kind) == gate.Suspect }
		if slices.ContainsFunc(g.Obstacles, isHold) {
			ui.Warn(c.ErrOrStderr(), ui.Plain(g.Nodes)+`: The node is held, because its machine may be in use. Read why with "ferrite node show".`)
		}
	}
	for _, notice := range plan.Notices {
		if notice.Kind == "found_running" {
			ui.Warn(c.ErrOrStderr(), ui.Plain(notice.Sentence))
		}
	}
}

// forReadable calls fn for each named node of which it can read a field.
func forReadable(ctx context.Context, api *client.Client, names []string, field string, fn func(ident string, n *client.Node)) {
	if len(names) != 1 {
		_ = cmdutil.ForNamed(ctx, api, names, []string{field}, fn)
	} else if n, err := api.GetNode(ctx, names[0]); err == nil {
		fn(names[0], n)
	}
}
