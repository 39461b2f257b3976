// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"fmt"
	"net"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"ferrite/internal/sim"
	"ferrite/internal/sim/redfish"
)

// simRedfish holds the Redfish flags of "sim".
type simRedfish struct {
	cfg    redfish.Config
	faults map[string]string
	caFile string
	ssh    string
}

func simRedfishHelp() string {
	return `With --redfish the same machines answer Redfish at https://(address-base + i):PORT. BMC i has vendor i mod 5 of
` + strings.Join(redfish.Vendors(), ", ") + `. GET /bmcs/3/redfish of the control API shows its counters and requests.
PUT takes {"mishaps":["","503","lose-answer"]} for the next requests in turn, {"forget_sessions":"cut-401"} or
{"handshake":"rsa"}; a wrong value gets the list of right ones. A firmware image's name says what it installs: bios-2.1.bin,
bmc-7.0.bin or nic-23.1.bin. A power cut or reset while it is written destroys the board, and GET then shows "destroyed".
Faults for --redfish-fault and PUT /bmcs/3/redfish:
` + faultLines(redfish.Faults())
}

func (r *simRedfish) register(c *cobra.Command) {
	f := c.Flags()
	f.StringVar(&r.cfg.Listen, "redfish", "", "serve Redfish too, at this TCP port, like :8443")
	f.StringVar(&r.cfg.Vendor, "redfish-vendor", "", "one vendor for all BMCs: "+strings.Join(redfish.Vendors(), ", "))
	f.StringVar((*string)(&r.cfg.Updates), "redfish-updates", "",
		"how BMCs take firmware: simple, push (uploads only), raw (HttpPushUri only; the image's first line is its name) or none (default: SimpleUpdate and multipart push)")
	f.IntVar(&r.cfg.Systems, "redfish-systems", 0, "put this many machines behind each Redfish controller")
	f.StringVar(&r.ssh, "redfish-ssh", "", "serve the serial consoles over SSH too, at this TCP port, like :2222")
	f.BoolVar(&r.cfg.Plain, "redfish-plain", false, "serve Redfish over HTTP without TLS")
	f.StringVar(&r.caFile, "redfish-ca-file", "", "write the authority of the BMCs' certificates to this file, for redfish_verify_ca")
	f.StringToStringVar(&r.faults, "redfish-fault", nil, "shares of BMCs with a Redfish fault each, like drip=0.1,full=0.01 (listed above)")
	_ = c.RegisterFlagCompletionFunc("redfish-fault", completeShares(redfish.Faults())) // the flags are there
	_ = c.RegisterFlagCompletionFunc("redfish-vendor", cobra.FixedCompletions(redfish.Vendors(), cobra.ShellCompDirectiveNoFileComp))
}

func (r *simRedfish) check(f *pflag.FlagSet) (err error) {
	if r.cfg.Listen == "" {
		f.Visit(func(x *pflag.Flag) {
			if strings.HasPrefix(x.Name, "redfish-") {
				err = fmt.Errorf("--%s without --redfish: wanted both, or neither", x.Name)
			}
		})
		return err
	}
	if r.cfg.Faults, err = shares[redfish.Fault]("redfish-fault", r.faults); err != nil {
		return err
	}
	r.cfg.Vendor = strings.ToLower(r.cfg.Vendor)
	return r.cfg.Validate()
}

// listen binds the Redfish port and makes the nodes redfish nodes.
func (r *simRedfish) listen(fleet *sim.Fleet, nodes []sim.EnrollNode) (*redfish.Server, error) {
	if r.ssh != "" {
		port, err := net.Listen("tcp4", r.ssh)
		if err != nil {
			return nil, fmt.Errorf("--redfish-ssh: %w; wanted a free port, like :2222", err)
		}
		r.cfg.SSH = port
	}

	s, err := redfish.New(r.cfg, fleet)
	if err != nil {
		return nil, err
	}
	for i := range nodes {
		nodes[i].Driver, nodes[i].DriverInfo = "redfish", s.DriverInfo(i)
	}
	if r.caFile != "" {
		if err := os.WriteFile(r.caFile, s.CA(), 0o644); err != nil {
			s.Close()
			return nil, fmt.Errorf("--redfish-ca-file: %w", err)
		}
	}
	return s, nil
}
