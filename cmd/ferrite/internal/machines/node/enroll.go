// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/batch"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/textfile"
	"ferrite/node/enroll"
	"ferrite/node/inventory/pace"
	"ferrite/node/inventory/wire"
)

// enrollment holds the options of "node enroll".
type enrollment struct {
	batch.Runner
	ironic                                 ironicFlags
	update                                 updateFlags
	file, bmcs, driver, user, passwordFile string
	port, leases                           string
	mapping                                enroll.Mapping
	set, columns                           []string
	dryRun                                 bool

	rowOfSerial wire.RowOfSerial
	single      singleRequests
	warnings    nodeWarnings
}

func newEnroll(a *cmdutil.API) *cobra.Command {
	e := &enrollment{Runner: batch.Runner{API: a}}
	c := &cobra.Command{
		Use: "enroll [NAMES...]", Short: "Create nodes and their ports from host ranges, a file or an Ironic, or apply an edited file",
		Long: `Create nodes and their ports from host ranges, or from a CSV, .xlsx, YAML or JSON file. NetBox's export of devices,
Bifrost's inventory, instackenv.json, MAAS's machine list and BareMetalHost manifests with their Secrets are read as they are.

Columns: name, bmc, bmc_mac, bmc_port, bmc_user, bmc_password, mac, ip (like 10.0.0.7/24), gateway, dns, bond, bond_mode, vlan, serial, traits,
in_use, any field of a node such as driver, members such as extra.rack or properties.root_device.serial, and keys of a driver such as
ipmi_cipher_suite. Flags give the values that the file leaves out. Verification compares serial with the BMC's.

--leases finds each BMC without an address by its bmc_mac, in the lease file of dnsmasq or Kea. A row without exactly one valid
lease fails, and the others go on. With --update, the address of an enrolled node follows its lease. See docs/guides/ENROLL.md.

A machine that the file shows as in use stays in state enroll, retired and in maintenance, so that it is not erased.
Only --ignore-columns in_use takes all machines as free. A doubtful column like Status only warns if --ignore-columns names it.
A node that has been released or made available is not marked again without --allow mark.

Nothing is written if a name, BMC, MAC or IP address occurs twice, in the input or among the enrolled nodes. A node that exists with
the same name and BMC only gets its missing ports, so the command can be repeated. With --wait, a node that failed verification
also gets the BMC user, the password and the other keys of its driver again.

--from-ironic copies the named nodes, or all, with their UUIDs, ports, port groups and traits. The copies stay in state enroll,
and those in use are marked so. --wait takes them over with their instances, VIFs, volumes and allocations: they must be in
maintenance in Ironic, and active ones are adopted without a reboot. See docs/guides/MIGRATING.md.` + updateHelp,
		Example: "  ferrite node enroll 'r07n[01-40]' --bmc '10.1.7.[1-40]' --bmc-user admin --bmc-password-file pw --wait\n" +
			"  ferrite node enroll --file rack7.csv --driver redfish --set extra.rack=r07 --dry-run\n" +
			"  ferrite node enroll --file assets.xlsx --column 'Mgmt IP=bmc' --ignore-other-columns --bmc-password-file pw --dry-run\n" +
			"  ferrite node enroll --file delivery.csv --leases /var/lib/kea/kea-leases4.csv\n" +
			"  ferrite node enroll --update nodes.csv --dry-run\n" +
			"  ferrite node enroll --from-ironic http://ironic.example:6385 --bmc-passwords nodes.tsv --dry-run",
		RunE: func(c *cobra.Command, args []string) error { return e.enroll(c, a, args) },
	}
	f := c.Flags()
	f.StringVarP(&e.file, "file", "f", "", "CSV, .xlsx, YAML or JSON file of machines; - = standard input")
	f.StringVar(&e.bmcs, "bmc", "", "BMC addresses as a host range, in the order of the names")
	f.StringVar(&e.leases, "leases", "", "IPv4 lease `file` of dnsmasq or Kea, in which BMCs are found by the column bmc_mac")
	f.StringVar(&e.port, "bmc-port", "", "IPMI port of the BMCs, if it is not 623")
	f.StringVar(&e.driver, "driver", "ipmi", "hardware type")
	f.StringVar(&e.user, "bmc-user", "", "user of the BMCs")
	f.StringVar(&e.passwordFile, "bmc-password-file", "", "file that holds that user's password")
	f.StringArrayVar(&e.set, "set", nil, "COLUMN=VALUE for all nodes; may be repeated")
	f.StringArrayVar(&e.columns, "column", nil, "HEADING=FIELD: what a column of the file means; may be repeated")
	f.BoolVar(&e.mapping.IgnoreOthers, "ignore-other-columns", false, "leave out the unknown columns of the file")
	f.StringSliceVar(&e.mapping.Ignore, "ignore-columns", nil, "columns of the file to leave out")
	f.BoolVar(&e.dryRun, "dry-run", false, "check the input and show what would be created or changed")
	f.BoolVar(&e.Wait, "wait", false, "also verify each BMC login, and wait until the node is manageable")
	e.ironic.bind(f)
	e.update.bind(f)
	e.Bind(c)
	return c
}

func (e *enrollment) enroll(c *cobra.Command, a *cmdutil.API, args []string) error {
	if err := e.checkUpdate(c, args); err != nil {
		return cmdutil.Usage(err)
	}
	if e.update.file != "" {
		defer debug.SetGCPercent(debug.SetGCPercent(40)) // a whole export is held, and a jump host may have little memory
	}
	e.borrowLogin(c, a)
	records, err := e.records(c.InOrStdin(), args)
	defaults, flagErr := e.defaults()
	if err := cmp.Or(e.Check(), err, flagErr); err != nil {
		return cmdutil.Usage(err)
	}
	api, err := a.Client(client.WithVersion("latest"), client.WithLook(e.Observe))
	if err != nil {
		return err
	}
	defer api.Close()
	defer e.warnings.print(c.ErrOrStderr())
	if e.update.file != "" {
		return e.runUpdate(c, api, records, defaults)
	}
	enrolled, err := enrolledNodes(c.Context(), api)
	if client.Status(err) == http.StatusUnauthorized && e.bmcs != "" && e.passwordFile == "" {
		return fmt.Errorf("%w; the login of the BMCs goes into --bmc-user and --bmc-password-file", cmdutil.Explain(err, a))
	} else if err != nil {
		return cmdutil.Explain(err, a)
	}
	if e.ironic.url != "" {
		e.single.findMoves(enrolled)
		if records, err = e.fromIronic(c, api, args, defaults); err != nil {
			return err
		}
	}
	catalog := clusterCatalog(c.Context(), api, e.driver)
	machines, err := enroll.Plan(records, defaults, enrolled, catalog, e.update.risks()...)
	if err != nil {
		return refusedInput(c, err)
	}
	if err := e.checkNew(c, api, machines); err != nil {
		return err
	}
	ui.Warn(c.ErrOrStderr(), enroll.Warnings(machines)...)
	if e.dryRun {
		return printPlan(c.OutOrStdout(), machines, e.Output)
	}
	names, byName := make([]string, len(machines)), map[string]*enroll.Machine{}
	for i, m := range machines {
		names[i], byName[m.Name] = m.Name, m
	}
	onlyVerifies := e.Wait && e.ironic.url == ""
	if onlyVerifies && ofPrograms(machines) <= pace.Usual {
		e.Window = pace.Reading
	}
	e.Hint = func(failed []string) string { return enrollHint(failed, byName) }
	return e.Run(c, "enroll", names, func(ctx context.Context, name string) (string, error) {
		return e.bring(ctx, api, byName[name])
	})
}

// ofPrograms counts the machines that driver programs serve.
func ofPrograms(machines []*enroll.Machine) (count int) {
	for _, m := range machines {
		if m.PowerInterface() == pace.Programs {
			count++
		}
	}
	return count
}

// checkNew refuses the machines whose driver or interfaces are not enabled, and notes their serial numbers.
func (e *enrollment) checkNew(c *cobra.Command, api *client.Client, machines []*enroll.Machine) error {
	offered, err := listObjects(c.Context(), api, "drivers", "?detail=true&")
	if err == nil {
		if err := enroll.CheckOffered(machines, enroll.Offered(offered)); err != nil {
			return cmdutil.UsageList(err)
		}
	} else if client.Status(err) != http.StatusForbidden { // a project may create nodes, but not list drivers
		return cmdutil.Explain(err, e.API)
	}
	e.rowOfSerial = enroll.RowsOfSerials(machines)
	return nil
}

func (e *enrollment) records(stdin io.Reader, args []string) ([]enroll.Record, error) {
	if e.file == "" && (len(e.columns) > 0 || e.mapping.IgnoreOthers) {
		return nil, errors.New("--column and --ignore-other-columns need --file")
	}
	if e.leases != "" && e.file == "" {
		return nil, errors.New("--leases needs --file or --update")
	}
	if e.ironic != (ironicFlags{}) {
		if e.ironic.url == "" || e.file != "" || e.bmcs != "" {
			return nil, errors.New("--keep-available, --bmc-passwords and the --ironic-* flags need --from-ironic, which takes neither --file nor --bmc")
		}
		return nil, nil
	}
	if (e.file == "") == (len(args) == 0) || e.file != "" && e.bmcs != "" {
		return nil, errors.New("wanted either names with --bmc, or --file, or --from-ironic")
	}
	if e.file != "" {
		return e.readFile(stdin)
	}
	if e.bmcs == "" && slices.Contains([]string{".csv", ".tsv", ".xlsx", ".json", ".yaml", ".yml"}, strings.ToLower(filepath.Ext(args[0]))) {
		return nil, fmt.Errorf("wanted node names, found a file name: use --file %s", args[0])
	}
	names, err := batch.Targets(args)
	if err != nil {
		return nil, err
	}
	return enroll.FromRanges(names, e.bmcs)
}

func (e *enrollment) readFile(stdin io.Reader) (records []enroll.Record, err error) {
	for _, pair := range e.columns {
		at := strings.LastIndexByte(pair, '=')
		if at < 0 {
			return nil, fmt.Errorf("--column is %.40q: wanted HEADING=FIELD, like 'Mgmt IP=bmc'", pair)
		}
		if err := e.mapping.Map(pair[:at], pair[at+1:]); err != nil {
			return nil, fmt.Errorf("--column: %w", err)
		}
	}
	if e.file == "-" {
		records, err = e.mapping.Read("stdin", stdin)
	} else {
		records, err = e.mapping.ReadFile(e.file)
	}
	if err != nil || e.leases == "" {
		return records, err
	}

	if err := enroll.UseLeases(records, e.leases); err != nil {
		return nil, fmt.Errorf("--leases: %w", err)
	}
	return records, nil
}

func (e *enrollment) defaults() (values map[string]any, err error) {
	values = map[string]any{"driver": e.driver}
	for _, pair := range e.set {
		key, value, ok := strings.Cut(pair, "=")
		if !ok {
			return nil, fmt.Errorf("--set is %.40q: wanted COLUMN=VALUE", pair)
		}
		values[enroll.TypedKey(key)] = value
	}
	if e.port != "" {
		values["bmc_port"] = e.port
	}
	if e.user != "" {
		values["bmc_user"] = e.user
	}
	if e.passwordFile != "" {
		if values["bmc_password"], err = textfile.ReadPassword(e.passwordFile); err != nil {
			return nil, fmt.Errorf("--bmc-password-file: %w", err)
		}
	}
	return values, nil
}

func enrolledNodes(ctx context.Context, api *client.Client) (nodes []enroll.Enrolled, err error) {
	macs, err := portsByNode(ctx, api, []string{"address"}, func(port map[string]any) string { return ui.StringField(port, "address") })
	if err != nil {
		return nil, err
	}
	nodes, err = readEnrolled(ctx, api, enroll.EnrolledFields)
	for i := range nodes {
		nodes[i].MACs = macs[nodes[i].UUID]
	}
	return nodes, err
}

// readEnrolled returns some fields of all nodes.
func readEnrolled(ctx context.Context, api *client.Client, fields []string) (nodes []enroll.Enrolled, _ error) {
	q := client.Query{Fields: fields, Filter: map[string]string{"include_children": "true"}}
	for raw, err := range api.RawNodes(ctx, q) {
		var n enroll.Enrolled
		if err == nil {
			err = json.Unmarshal(*raw, &n)
		}
		if err != nil {
			return nil, err
		}
		nodes = append(nodes, n)
	}
	return nodes, nil
}
