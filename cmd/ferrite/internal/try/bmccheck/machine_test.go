// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmccheck

import (
	"bytes"
	"context"
	"encoding/json"
	"net"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/bmc/ipmi/engine"
	"ferrite/cmd/ferrite/internal/try/recording"
	"ferrite/cmd/ferrite/internal/try/replay"
	"ferrite/internal/sim"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/bubble"
	"ferrite/internal/testkit/memnet"
)

const (
	user     = "markeruser"
	password = "Marker-pw-4711"
)

func onFakeClock(t *testing.T, name string, test func(*testing.T)) {
	t.Run(name, func(t *testing.T) {
		bubble.Test(t, func(t *testing.T) {
			memnet.Use(t)
			test(t)
		})
	})
}

// machine is a simulated machine, and the options that check it.
type machine struct {
	Options
	fleet *sim.Fleet
	ipmi  *sim.BMC
	web   *simredfish.BMC
}

func simulate(t *testing.T, vendor string, hardware sim.Hardware) *machine {
	fleet := simtest.Fleet(t, func(c *sim.Config) {
		c.BMCs, c.User, c.Password = 1, user, password
		c.Hardware = func(int) sim.Hardware { return hardware }
	})
	web := simtest.Redfish(t, fleet, vendor)
	fleet.BMC(0).SetPower(true)
	return &machine{optionsFor(t, web.URL(0), fleet.Addr(0)), fleet, fleet.BMC(0), web.BMC(0)}
}

func optionsFor(t *testing.T, url string, ipmi netip.AddrPort) Options {
	network := memnet.Of(t)
	return Options{
		Drivers: []string{Redfish, IPMI}, Timeout: 10 * time.Minute,
		DriverInfo: map[string]any{
			"redfish_address": url, "redfish_username": user, "redfish_password": password, "redfish_verify_ca": "false",
			"ipmi_address": ipmi.Addr().String(), "ipmi_port": strconv.Itoa(int(ipmi.Port())), "ipmi_username": user, "ipmi_password": password,
		},
		Dial: func(ctx context.Context, to netip.AddrPort) (net.Conn, error) {
			return network.DialContext(ctx, "tcp", to.String())
		},
		Listen: func() engine.Socket { return network.ListenUDP() },
	}
}

func (o Options) check(t *testing.T) []Protocol {
	t.Helper()
	protocols, err := Run(t.Context(), o)
	require.NoError(t, err)
	return protocols
}

// record checks a machine, and writes its recording to a new file.
func (o Options) record(t *testing.T) (protocols []Protocol, name string) {
	t.Helper()
	o.Recorder = &recording.Recorder{}
	protocols, name = o.check(t), filepath.Join(t.TempDir(), "recording.json")
	save(t, o.Recorder.File(recording.Origin{Version: "test", User: user, Password: password}, protocols), name)
	return protocols, name
}

func save(t *testing.T, f *recording.File, name string) {
	t.Helper()
	var text bytes.Buffer
	require.NoError(t, f.Write(&text))
	require.NoError(t, os.WriteFile(name, text.Bytes(), 0o644))
}

// replayed serves a recording, and returns it with its report and the options that repeat its check.
func replayed(t *testing.T, name string) (f *recording.File, recorded []Protocol, o Options) {
	t.Helper()
	f, err := recording.Load(name)
	require.NoError(t, err)
	text, err := json.Marshal(f.Report)
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(text, &recorded))
	require.NotEmpty(t, recorded)

	cfg := sim.Defaults()
	cfg.User, cfg.Password, cfg.Socket = user, password, memnet.Of(t).ListenUDP()
	fleet, err := replay.IPMI(f, cfg)
	require.NoError(t, err)
	fleet.BMC(0).SetDead(len(f.IPMI) == 0)
	go fleet.Run(context.Background())
	t.Cleanup(fleet.Close)

	ln, err := memnet.Of(t).Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	server := &http.Server{Handler: replay.Redfish(f)}
	go server.Serve(ln)
	t.Cleanup(func() { server.Close() })

	o = optionsFor(t, "http://"+ln.Addr().String(), fleet.Addr(0))
	o.Drivers = nil
	for _, p := range recorded {
		o.Drivers = append(o.Drivers, p.Driver)
	}
	for key, value := range f.Settings {
		o.DriverInfo[key] = value
	}
	return f, recorded, o
}

// essence has a line for each finding. It leaves out the words of problems, which name addresses and times.
func essence(protocols []Protocol) (lines []string) {
	for _, p := range protocols {
		for _, f := range p.Findings {
			request, _ := json.Marshal(f.Request)
			lines = append(lines, joined(" | ", p.Driver, f.Feature, string(f.Result), f.Detail, string(request), strconv.Itoa(len(f.Problems))))
		}
	}
	return lines
}

func find(t *testing.T, p Protocol, feature string) Finding {
	t.Helper()
	for _, f := range p.Findings {
		if f.Feature == feature {
			return f
		}
	}
	require.Failf(t, "no such finding", "%s in %v", feature, p.Findings)
	return Finding{}
}
