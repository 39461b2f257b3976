// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net"
	"net/http"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/cmd/ferrite/internal/try/recording"
	"ferrite/cmd/ferrite/internal/try/replay"
	"ferrite/internal/sim"
)

const replayHelp = `

--replay serves the one machine that "ferrite bmc check --record" has recorded, at address-base. It speaks the recorded protocols:
IPMI at the port of --listen, and Redfish over plain HTTP at the port of --redfish (default :8000). It refuses every change.`

// replayFlags are the flags that apply to a recorded machine.
var replayFlags = []string{"replay", "listen", "address-base", "user", "password", "redfish"}

func runReplay(c *cobra.Command, name string, cfg sim.Config, redfishAt string) (err error) {
	c.Flags().Visit(func(f *pflag.Flag) {
		if !slices.Contains(replayFlags, f.Name) {
			err = fmt.Errorf("--%s with --replay: leave it out, because the recording describes the machine", f.Name)
		}
	})
	cfg.BMCs = 1
	_, ipmiPort, ipmiErr := net.SplitHostPort(cfg.Listen)
	_, redfishPort, redfishErr := net.SplitHostPort(cmp.Or(redfishAt, ":8000"))
	if err := cmp.Or(err, cfg.Validate(), ipmiErr, redfishErr); err != nil {
		return cmdutil.Usage(err)
	}
	file, err := recording.Load(name)
	if err != nil {
		return cmdutil.Usagef("--replay: %w", err)
	}
	ctx, cancel := context.WithCancel(c.Context())
	defer cancel()
	out, host := c.OutOrStdout(), cfg.AddressBase.String()
	failed := make(chan error, 2)
	if len(file.IPMI) > 0 {
		cfg.Listen = net.JoinHostPort(host, ipmiPort)
		fleet, err := replay.IPMI(file, cfg)
		if err != nil {
			return err
		}
		defer fleet.Close()
		go func() { failed <- fleet.Run(ctx) }()
		fmt.Fprintf(out, "the recorded BMC answers IPMI at %s, UDP port %d (user %s)\n", host, fleet.Addr(0).Port(), cfg.User)
	}
	if len(file.Redfish) > 0 {
		ln, err := net.Listen("tcp", net.JoinHostPort(host, redfishPort))
		if err != nil {
			return fmt.Errorf("%w; choose another port with --redfish", err)
		}
		server := &http.Server{Handler: replay.Redfish(file), ReadHeaderTimeout: 10 * time.Second}
		defer func() { _ = server.Close() }() // the process ends
		go func() { failed <- server.Serve(ln) }()
		fmt.Fprintf(out, "the recorded BMC answers Redfish at http://%s (any login)\n", ln.Addr())
	}
	for _, key := range slices.Sorted(maps.Keys(file.Settings)) {
		fmt.Fprintln(out, ui.Plain("it was recorded with --set "+key+"="+file.Settings[key]))
	}
	if file.Incomplete {
		ui.Warn(c.ErrOrStderr(), "the recording lacks the last answers of its check")
	}
	fmt.Fprintln(out, "Ctrl-C ends it")
	select {
	case <-ctx.Done():
		return nil
	case err := <-failed:
		return err
	}
}
