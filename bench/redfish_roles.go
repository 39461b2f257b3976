// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/base64"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync"

	"github.com/stmcginnis/gofish"
	"github.com/stmcginnis/gofish/schemas"

	"ferrite/bmc/redfish"
	"ferrite/internal/netutil/rawtcp"
	"ferrite/internal/sim"
	simredfish "ferrite/internal/sim/redfish"
)

// All BMCs of the bench have one vendor, whose sessions outlast it.
const (
	benchVendor = "dell"
	benchSystem = "/redfish/v1/Systems/System.Embedded.1"
)

func (s setup) authority(i int) string { return fmt.Sprintf("%s:%d", bmcAddress(i), s.Port) }

func (s setup) hardwareType() string {
	if s.Redfish {
		return "redfish"
	}
	return "ipmi"
}

func (s setup) driverInfo(i int) map[string]any {
	if !s.Redfish {
		return driverInfo(i, s.Port)
	}
	info := map[string]any{"redfish_address": s.authority(i), "redfish_username": "admin", "redfish_password": "password", "redfish_verify_ca": false}
	if s.Chassis {
		slot := i % chassisSystems
		info["redfish_address"] = s.authority(i - slot)
		info["redfish_system_id"] = strings.Replace(benchSystem, "Systems/", fmt.Sprintf("Systems/sled%d_", slot), 1)
	}
	return info
}

func (s setup) redfishConfig() redfish.Config {
	cfg := redfish.Defaults()
	if s.PerPoll {
		cfg.KeptConnections = 0
	}
	if !s.Paced {
		cfg.ConnectRate, cfg.SubnetConnectRate = 0, 0
	}
	return cfg
}

// redfishSim is the BMCs. It reports their requests as Seen, their logins as Count and their connections as Conns.
type redfishSim struct {
	fleet  *sim.Fleet
	server *simredfish.Server
}

func newRedfishSim(ctx context.Context, s setup, cfg sim.Config) (role, error) {
	listen := cfg.Listen
	cfg.Listen = "0.0.0.0:0"
	if s.Chassis {
		cfg.Latency = chassisAnswer
	}
	fleet, err := sim.New(cfg)
	if err != nil {
		return nil, err
	}
	web := simredfish.Config{Listen: listen, Vendor: benchVendor, Plain: s.Plain, IdleTimeout: s.Idle, NoTickets: s.NoTickets}
	if s.Chassis {
		web.Systems = chassisSystems
	}
	server, err := serveRedfish(ctx, web, fleet, s.Consoles)
	if err != nil {
		return nil, err
	}
	for i := range s.BMCs - s.sound() {
		_ = server.BMC((i+1)*hangsEvery - 1).SetFault(simredfish.SledHangs) // the fault exists
	}
	return redfishSim{fleet, server}, nil
}

func serveRedfish(ctx context.Context, web simredfish.Config, fleet *sim.Fleet, ssh bool) (_ *simredfish.Server, err error) {
	if ssh {
		web.SSH, err = net.Listen("tcp4", ":0")
		if err != nil {
			return nil, err
		}
	}

	server, err := simredfish.New(web, fleet)
	if err == nil {
		go func() { _ = server.Run(ctx) }() // a failure shows as lost readings
	}
	return server, err
}

func (w redfishSim) do(context.Context, request) (a reply, _ error) {
	for i := range w.fleet.Len() {
		s := w.server.BMC(i).Stats()
		a.Seen, a.Count = a.Seen+s.Requests, a.Count+s.Logins
		a.Conns += s.Connections
		a.AtOnce = max(a.AtOnce, s.MostInFlight)
	}
	return a, nil
}

func (w redfishSim) close() { w.server.Close(); w.fleet.Close() }

// reader reads one BMC; buffer is its goroutine's.
type reader func(buffer []byte) error

// clientWorker is a contender with a blocking call for each BMC.
type clientWorker struct {
	all  []reader
	base int64
}

func clientsOf(connect func(authority string) (reader, error)) func(context.Context, setup) (role, error) {
	return func(_ context.Context, s setup) (role, error) {
		w := &clientWorker{base: memory().RSS}
		for i := range s.BMCs {
			read, err := connect(s.authority(i))
			if err != nil {
				return nil, err
			}
			w.all = append(w.all, read)
		}
		return w, nil
	}
}

func (w *clientWorker) do(_ context.Context, q request) (reply, error) {
	if q.Do == "grown" {
		return reply{RSS: memory().RSS - w.base}, nil
	}
	failures := make([]error, min(int(q.Window), len(w.all)))
	s, err := measure(len(w.all)*q.N, func() error {
		var wg sync.WaitGroup
		for k := range failures {
			wg.Go(func() {
				buffer := make([]byte, 1024)
				for range q.N {
					for i := k; i < len(w.all) && failures[k] == nil; i += len(failures) {
						failures[k] = w.all[i](buffer)
					}
				}
			})
		}
		wg.Wait()
		return cmp.Or(failures...)
	})
	return reply{Sample: s}, err
}

func (*clientWorker) close() {} // the connections end with the process

// connectPlain is the limit: one write and one read on the engine's kind of socket, without TLS, deadlines or parsing.
func connectPlain(authority string) (reader, error) {
	c, err := net.Dial("tcp", authority)
	c = rawtcp.Wrap(c)
	ask := bareRequest(authority)
	return func(buffer []byte) error { return bareExchange(c, ask, buffer) }, err
}

// connectEachTime is the limit where BMCs close connections: a handshake with the cheapest key exchange, one write and one read.
func connectEachTime(authority string) (reader, error) {
	cfg := &tls.Config{
		InsecureSkipVerify: true, CurvePreferences: []tls.CurveID{tls.CurveP256}, ClientSessionCache: tls.NewLRUClientSessionCache(1),
	}
	dialer := net.Dialer{KeepAlive: -1}
	ask := bareRequest(authority)
	return func(buffer []byte) error {
		c, err := dialer.Dial("tcp", authority)
		if err != nil {
			return err
		}
		defer c.Close()
		return bareExchange(tls.Client(rawtcp.Wrap(c), cfg), ask, buffer)
	}, nil
}

func bareRequest(authority string) []byte {
	const form = "GET %s?$select=PowerState,Status HTTP/1.1\r\nHost: %s\r\nAccept: application/json\r\nOData-Version: 4.0\r\n" +
		"Authorization: Basic %s\r\n\r\n"
	return fmt.Appendf(nil, form, benchSystem, authority, base64.StdEncoding.EncodeToString([]byte("admin:password")))
}

func bareExchange(c net.Conn, ask, buffer []byte) error {
	if _, err := c.Write(ask); err != nil {
		return err
	}
	n, err := c.Read(buffer)
	if err == nil && !bytes.Contains(buffer[:n], []byte(`"Off"`)) {
		err = fmt.Errorf("no power state in %q", buffer[:n])
	}
	return err
}

var gofishClient = &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}

func connectGofish(authority string) (reader, error) {
	c, err := gofish.Connect(gofish.ClientConfig{
		Endpoint: "https://" + authority, Username: "admin", Password: "password", HTTPClient: gofishClient, NoModifyTransport: true, ReuseConnections: true,
	})
	return func([]byte) error {
		system, err := schemas.GetComputerSystem(c, benchSystem)
		if err == nil && system.PowerState != "Off" {
			err = fmt.Errorf("the power state is %q", system.PowerState)
		}
		return err
	}, err
}
