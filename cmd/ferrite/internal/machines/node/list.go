// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/node/inventory/selector"
)

// nodeFields are the columns of a list, and those of --long, by wire name.
var (
	nodeFields = []string{"uuid", "name", "instance_uuid", "power_state", "provision_state", "maintenance"}
	longFields = append(slices.Clone(nodeFields), "driver", "target_power_state", "target_provision_state", "reservation", "fault", "last_error")
	// stateFields are what --fold groups by and --watch compares.
	stateFields = []string{"power_state", "provision_state", "maintenance"}
)

// heads are the column headers of the baremetal CLI; others are made of the field's name.
var heads = map[string]string{"uuid": "UUID", "instance_uuid": "Instance UUID", "provision_state": "Provisioning State", "machine_health": "Machine Health"}

func head(field string) string {
	if h := heads[field]; h != "" {
		return h
	}
	if isDerived(field) {
		f, _ := selector.Find(field) // a member has no title
		return cmp.Or(f.Title, ui.Plain(field))
	}
	words := strings.Split(field, "_")
	for i, w := range words {
		if w == "uuid" {
			words[i] = "UUID"
		} else if w != "" {
			words[i] = strings.ToUpper(w[:1]) + w[1:]
		}
	}
	return strings.Join(words, " ")
}

// listing holds the options of "node list".
type listing struct {
	api         *client.Client
	flags       *cmdutil.API
	filter      map[string]string // server-side filters
	power       string            // applied here: the server has no such filter
	names       []string          // names or UUIDs that were asked for, in order; nil = all
	found       map[string]bool   // by name: whether the last poll found it
	sort        string            // field, or field:desc; "" = the server's order
	byName      bool              // a table without --sort
	fields      []string
	output      string
	long, fold  bool
	watch       bool
	every       time.Duration
	selector    string
	provision   string
	driver      string
	maintenance string
	given       string // --fields
}

func newList(a *cmdutil.API) *cobra.Command {
	l := &listing{flags: a}
	c := &cobra.Command{
		Use: "list [TARGETS...]", Short: "List nodes",
		Long: `List all nodes or the named ones. Unknown names are reported at the end, with exit code 1. A table is sorted by name, unless
--sort is given.

` + fieldsHelp() + `

--fields also takes all that "ferrite node show" has: power_confirmed_at is the time when the BMC last confirmed the power state,
and sensor_health (ok, warning, critical), sensor_health_at and sensor_health_sensors come from the last sensor reading.
These are None until the first reading.

--fold prints one line for each power state, provision state and maintenance, with the nodes as host ranges.
--watch keeps the list up to date; without a terminal it prints the list and then one line for each change.

-o csv writes what "ferrite node enroll --file" reads, or only the columns of --fields. -o ansible writes an inventory in YAML,
to which --fields adds variables. -o ansible-json writes the same for an inventory script, which makes it a live
inventory. None of them contains passwords.`,
		Example: "  ferrite node list --fold\n" +
			"  ferrite node list --provision-state active --power-state off\n" +
			"  ferrite node list 'r07n[1-9]' --fields name,power_state,last_error\n" +
			"  ferrite node list --fields name,model,serial,mac,ip,bmc --sort model -o csv\n" +
			"  ferrite node list --select mac=5254.00cf.2d31\n" +
			"  ferrite node list --fields name,power_state,power_confirmed_at\n" +
			"  ferrite node list --fields name,sensor_health,sensor_health_sensors\n" +
			"  ferrite node list --long -o json | jq .[].driver_info\n" +
			"  ferrite node list --provision-state active -o ansible >hosts.yaml\n" +
			"  ferrite node list --fold --watch",
		RunE: func(c *cobra.Command, args []string) error { return l.run(c, args) },
	}
	f := c.Flags()
	f.StringVar(&l.provision, "provision-state", "", "only nodes in this provision state")
	f.StringVar(&l.power, "power-state", "", "only nodes in this power state: on, off, unknown")
	batch.BindSelector(c, &l.selector)
	f.StringVar(&l.driver, "driver", "", "only nodes of this driver")
	f.StringVar(&l.maintenance, "maintenance", "", "only nodes in maintenance (true), or not (false)")
	f.Lookup("maintenance").NoOptDefVal = "true"
	f.StringVar(&l.given, "fields", "", "columns, separated by commas")
	f.BoolVar(&l.long, "long", false, "more columns; with -o json or yaml all fields")
	f.StringVar(&l.sort, "sort", "", "field to sort by; append :desc to reverse")
	f.BoolVar(&l.fold, "fold", false, "group by state, with host ranges")
	forms := []string{"table", "json", "yaml", "csv", "ansible", ansibleJSON}
	cmdutil.OutputFlag(c, &l.output, forms...)
	_ = c.RegisterFlagCompletionFunc("output", cobra.FixedCompletions(forms, cobra.ShellCompDirectiveNoFileComp)) // the flag is there
	f.BoolVar(&l.watch, "watch", false, "keep updating until Ctrl-C")
	f.DurationVar(&l.every, "interval", 2*time.Second, "with --watch: time between updates")
	return c
}

func (l *listing) run(c *cobra.Command, args []string) (err error) {
	if err := l.check(args); err != nil {
		return err
	}
	if batch.Selects(c) {
		if err := batch.CheckSelector(l.selector); err != nil {
			return err
		}
		batch.WarnOfIncomparable(c, l.flags, l.selector, l.names)
	}
	if l.output == "table" && slices.Contains(l.fields, "health") {
		ui.Warn(c.ErrOrStderr(), "the field health is only what a Redfish BMC says of itself: machine_health is the one that --select compares")
	}
	options := []client.Option{client.WithExtensions()}
	if key, _ := l.order(); l.exports() || needsLatest(key) || slices.ContainsFunc(l.fields, needsLatest) {
		options = append(options, client.WithVersion("latest"))
	}
	if l.api, err = l.flags.Client(options...); err != nil {
		return err
	}
	if l.watch {
		return l.follow(c)
	}
	out := bufio.NewWriter(c.OutOrStdout())
	if l.exports() {
		err = l.export(c.Context(), out, c.ErrOrStderr())
	} else {
		err = l.print(c.Context(), out)
	}
	if err = cmdutil.Explain(err, l.flags); err == nil {
		err = l.missing()
	}
	return errors.Join(err, out.Flush())
}

// powerStates are what --power-state takes.
var powerStates = map[string]string{"on": "power on", "off": "power off", "unknown": "unknown", "power on": "power on", "power off": "power off"}

func (l *listing) check(args []string) error {
	if l.maintenance != "" {
		if err := cmdutil.OneOf("maintenance", l.maintenance, "true", "false"); err != nil {
			return err
		}
	}
	if l.power != "" {
		state, ok := powerStates[l.power]
		if !ok {
			return cmdutil.OneOf("power-state", l.power, "on", "off", "unknown")
		}
		l.power = state
	}
	if _, way, _ := strings.Cut(l.sort, ":"); way != "" && way != "asc" && way != "desc" {
		return cmdutil.Usagef("--sort is %q: wanted a field, FIELD:asc or FIELD:desc", l.sort)
	}
	if l.fold && (l.given != "" || l.long) {
		return cmdutil.Usagef("--fold goes neither with --fields nor with --long")
	}
	if err := cmdutil.CheckWatch(l.watch, l.output, l.every); err != nil {
		return err
	}
	l.byName = l.output == "table" && l.sort == "" && !l.fold
	l.filter = map[string]string{}
	for key, value := range map[string]string{"provision_state": l.provision, "driver": l.driver, "maintenance": l.maintenance} {
		if value != "" {
			l.filter[key] = value
		}
	}
	l.fields = nodeFields
	switch {
	case l.given != "":
		l.fields = strings.Split(strings.ReplaceAll(l.given, " ", ""), ",")
	case l.long:
		l.fields = longFields
	}
	if len(args) > 0 {
		names, err := batch.Targets(args)
		if err != nil {
			return err
		}
		l.names = names
	}
	return nil
}

// item is a node with the fields that were received.
type item struct {
	fields map[string]any
}

func (i item) text(field string) string {
	switch v := i.fields[field].(type) {
	case nil:
		return "None"
	case string:
		return ui.Plain(v)
	case bool:
		if v {
			return "True"
		}
		return "False"
	default:
		b, _ := json.Marshal(v)
		return ui.Plain(string(b))
	}
}

// name is what a node is called: its name or else its UUID.
func (i item) name() string {
	s, _ := i.fields["name"].(string)
	id, _ := i.fields["uuid"].(string)
	return cmp.Or(s, id)
}

// power is the power state in one word.
func (i item) power() string { return cmp.Or(ui.StringField(i.fields, "power_state"), "unknown") }

func (i item) state() string {
	s := strings.TrimPrefix(i.power(), "power ") + ", " + ui.StringField(i.fields, "provision_state")
	if i.fields["maintenance"] == true {
		s += ", maintenance"
	}
	return s
}
