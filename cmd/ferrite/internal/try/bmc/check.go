// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmc

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/cmd/ferrite/internal/try/bmccheck"
	"ferrite/cmd/ferrite/internal/try/recording"
	"ferrite/internal/config"
	"ferrite/node"
)

// New returns the command "ferrite bmc".
func New(env *cmdutil.Env) *cobra.Command {
	return cmdutil.Group("bmc", "Try a BMC or print its password, without a conductor", "Commands about BMCs that need no conductor and no settings.",
		"  ferrite bmc check 10.1.7.1 --bmc-user admin --bmc-password-file pw", newCheck(env), newPassword())
}

// check holds the options of "bmc check".
type check struct {
	target
	timeout        time.Duration
	record, output string
	force          bool
	version        string
}

func newCheck(env *cmdutil.Env) *cobra.Command {
	k := &check{timeout: 10 * time.Minute}
	c := &cobra.Command{
		Use: "check ADDRESS", Short: "Show what Ferrite can do with a BMC; it only reads", Args: cmdutil.ExactArgs("ADDRESS"),
		Long: `Read a BMC over Redfish and IPMI with Ferrite's own drivers, and show what works. ADDRESS is a host, or the URL of its Redfish service.

The check changes nothing, and is safe on a machine in use: a filter below the drivers passes only requests that read, and the login and
logout. What only a change could show is "not tried". A password is tried once for each protocol. Many BMCs lock an account after three
wrong ones, so correct a refused login before you run the check again.

The report ends with the command that enrolls the machine. The exit code is 0 if a protocol has logged in and read the power state.

--program tries a driver program instead, with only the calls that read, and fails if it breaks the protocol. See docs/guides/DRIVERS.md.

--record saves the BMC's answers without passwords and tokens, and with other serial numbers, addresses and host names. Read the file
before you share it. "ferrite sim --replay" serves it. See docs/guides/FIRST-SERVER.md.`,
		Example: "  ferrite bmc check 10.1.7.1 --bmc-user admin --bmc-password-file pw\n" +
			"  ferrite bmc check bmc7.example --bmc-user admin --bmc-password-file pw --set redfish_verify_ca=false --record r640.json",
		RunE: func(c *cobra.Command, args []string) error {
			k.address, k.version = args[0], env.Version
			return k.run(c)
		},
	}
	f := c.Flags()
	f.StringVar(&k.user, "bmc-user", "", "user of the BMC")
	f.StringVar(&k.passwordFile, "bmc-password-file", "", "file that holds that user's password")
	f.StringVar(&k.port, "bmc-port", "", "IPMI port of the BMC, if it is not 623, or the port for --program")
	f.StringVar(&k.driver, "driver", "", "try only redfish or only ipmi")
	f.StringVar(&k.program, "program", "", "file of a driver program to try instead")
	f.StringArrayVar(&k.set, "set", nil, "KEY=VALUE of a driver, like redfish_verify_ca=false; may be repeated")
	config.DurationFlag(f, &k.timeout, "timeout", "time after which the check logs out and reports what it has")
	f.StringVar(&k.record, "record", "", "save the BMC's answers in this file")
	cmdutil.AllowOverwrite(f, &k.force, "the file of --record")
	cmdutil.OutputFlag(c, &k.output, "table", "json", "yaml")
	return c
}

func (k *check) run(c *cobra.Command) error {
	options, err := k.options(c.ErrOrStderr())
	if err != nil {
		return cmdutil.Usage(err)
	}
	protocols, err := bmccheck.Run(c.Context(), options)
	if _, invalid := errors.AsType[*node.Error](err); invalid {
		return cmdutil.Usage(err)
	} else if err != nil {
		return err
	}
	r := report{Address: k.address, Protocols: protocols, Enroll: k.enrollCommand(protocols)}
	saveErr := k.save(c.ErrOrStderr(), options.Recorder, protocols)
	if err := errors.Join(r.print(c.OutOrStdout(), k.output), saveErr); err != nil {
		return err
	}
	switch {
	case c.Context().Err() != nil:
		return errors.New("the check was interrupted")
	case r.Enroll == "" && k.program != "":
		return errors.New("the program has not passed: the report gives the reasons, and docs/guides/DRIVERS.md has the protocol")
	case r.Enroll == "":
		return errors.New("no protocol has read the power state: the report gives the reasons. If one names a key of the driver, set it with --set KEY=VALUE")
	default:
		return nil
	}
}

func (k *check) options(progress io.Writer) (o bmccheck.Options, err error) {
	if k.timeout < time.Second {
		return o, fmt.Errorf("--timeout is %s: wanted at least 1s", k.timeout)
	}
	if k.program != "" && (k.driver != "" || k.record != "") {
		return o, errors.New("--driver and --record are for Redfish and IPMI: leave them out with --program")
	}
	if err := k.parse(); err != nil {
		return o, err
	}
	o = bmccheck.Options{Drivers: k.drivers(), DriverInfo: k.driverInfo(), Timeout: k.timeout}
	o.Program, o.ProgramLog = k.program, slog.New(slog.NewTextHandler(progress, nil))
	if k.record != "" {
		o.Recorder = &recording.Recorder{}
		err = k.checkRecord()
	}
	var first sync.Once
	var mu sync.Mutex // one line at a time
	o.Progress = func(driver, feature string, step, steps int) {
		mu.Lock()
		defer mu.Unlock()
		first.Do(func() {
			fmt.Fprintf(progress, "Reading %s. Nothing is changed, and the check ends within %s.\n", ui.Plain(k.address), k.timeout+bmccheck.LogoutTime)
		})
		fmt.Fprintf(progress, "  %s %d/%d: %s\n", driver, step, steps, feature)
	}
	return o, err
}

// checkRecord fails before the BMC is asked, and not after minutes of reading.
func (k *check) checkRecord() error {
	if bridging := k.settings["ipmi_bridging"]; bridging != "" && bridging != "no" {
		return errors.New("--record with ipmi_bridging: a blade behind a chassis controller cannot be replayed, so leave out --record")
	}
	if err := cmdutil.RefuseExisting(k.record, k.force); err != nil {
		return err
	}
	trial := errors.New("only a trial")
	if err := cmdutil.WriteFile(k.record, func(*os.File) error { return trial }); !errors.Is(err, trial) {
		return fmt.Errorf("--record: %w", err)
	}
	return nil
}

func (k *check) save(notes io.Writer, recorder *recording.Recorder, protocols []bmccheck.Protocol) error {
	if recorder == nil {
		return nil
	}
	file := recorder.File(recording.Origin{Version: k.version, Host: k.host, User: k.user, Password: k.password, Settings: k.settings}, protocols)
	if file == nil {
		ui.Warn(notes, "the BMC has answered nothing, so "+k.record+" was not written")
		return nil
	}
	if err := cmdutil.WriteFile(k.record, func(f *os.File) error { return file.Write(f) }); err != nil {
		return fmt.Errorf("--record: %w", err)
	}
	if file.Incomplete {
		ui.Warn(notes, "the BMC has sent more than a recording holds, so its last answers are missing")
	}
	fmt.Fprintf(notes, "Recorded in %s. Read the file before you share it: secrets, serial numbers, addresses and host names\n"+
		"were replaced where Ferrite recognizes them, but log entries and vendors' fields may hold others.\n", ui.Plain(k.record))
	return nil
}
