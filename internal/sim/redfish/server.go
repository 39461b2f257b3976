// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log"
	"maps"
	"math/rand"
	"net"
	"net/http"
	"slices"
	"time"

	"ferrite/internal/sim"
)

// Server is the Redfish side of a fleet.
type Server struct {
	cfg       Config
	fleet     *sim.Fleet
	profile   sim.Profile // of the fleet
	bmcs      []BMC
	routes    map[*vendor]routes
	listener  net.Listener
	http      *http.Server
	authority *authority
}

// New binds the port; Run answers.
func New(cfg Config, fleet *sim.Fleet) (*Server, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	ca, err := newAuthority()
	if err != nil {
		return nil, err
	}
	ln := cfg.Listener
	if ln == nil {
		ln, err = net.Listen("tcp4", cfg.Listen)
		if err != nil {
			return nil, fmt.Errorf("sim: listening for Redfish on TCP %s: %w; stop what holds the port or choose another with --redfish", cfg.Listen, err)
		}
	}
	s := &Server{cfg: cfg, fleet: fleet, profile: fleet.Config().Profile, bmcs: make([]BMC, fleet.Len()), routes: map[*vendor]routes{}, authority: ca}
	if s.listener = (listener{ln, s}); !cfg.Plain {
		s.listener = tls.NewListener(s.listener, &tls.Config{GetConfigForClient: s.tlsConfig})
	}
	s.http = &http.Server{
		Handler: http.HandlerFunc(s.serve), ReadHeaderTimeout: time.Minute, ErrorLog: log.New(io.Discard, "", 0),
		IdleTimeout: cmp.Or(cfg.IdleTimeout, 15*time.Minute),
		ConnContext: func(ctx context.Context, c net.Conn) context.Context {
			return context.WithValue(ctx, peerKey{}, s.at(c.LocalAddr()).peer())
		},
	}
	s.populate()
	fleet.OnPower(s.powerChanged)
	fleet.Handle("GET /bmcs/{i}/redfish", s.show)
	fleet.Handle("PUT /bmcs/{i}/redfish", s.change)
	return s, nil
}

// populate gives the BMCs their vendors, and their faults by the seed.
func (s *Server) populate() {
	for _, v := range vendors {
		s.routes[v] = v.routes()
	}
	named := slices.Index(Vendors(), s.cfg.Vendor)
	for i := range s.bmcs {
		v := vendors[i/max(s.cfg.Systems, 1)%len(vendors)]
		if named >= 0 {
			v = vendors[named]
		}
		h := s.fleet.Hardware(i)
		s.bmcs[i] = BMC{
			s: s, mu: make(turn, 1), index: i, vendor: v, machine: s.fleet.BMC(i), mode: "UEFI", updates: s.cfg.Updates,
			biosVersion: cmp.Or(h.BIOS, "1.0.0"), bmcVersion: cmp.Or(h.BMC, v.firmware), nicVersion: cmp.Or(h.NIC, "22.0.1"),
		}
		if v.name == "lenovo" {
			s.fleet.BMC(i).SetLenovo()
		}
	}
	order := rand.New(rand.NewSource(s.fleet.Config().Seed + 3)).Perm(len(s.bmcs))
	for _, f := range slices.Sorted(maps.Keys(s.cfg.Faults)) {
		n := min(int(s.cfg.Faults[f]*float64(len(s.bmcs))+0.5), len(order))
		for _, i := range order[:n] {
			s.bmcs[i].fault = f
		}
		order = order[n:]
	}
}

// Run answers until ctx ends or Close is called.
func (s *Server) Run(ctx context.Context) error {
	defer context.AfterFunc(ctx, s.Close)()
	if s.cfg.SSH != nil {
		go s.serveSSH()
	}
	if err := s.http.Serve(s.listener); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// Close ends the server and its connections.
func (s *Server) Close() {
	_ = s.http.Close()
	_ = s.listener.Close() // the server knows it only once it serves
	if s.cfg.SSH != nil {
		_ = s.cfg.SSH.Close()
	}
}

// BMC returns BMC i.
func (s *Server) BMC(i int) *BMC { return &s.bmcs[i] }

// Port is the TCP port of all BMCs.
func (s *Server) Port() int { return s.listener.Addr().(*net.TCPAddr).Port }

// URL is where BMC i answers.
func (s *Server) URL(i int) string {
	scheme := "https"
	if s.cfg.Plain {
		scheme = "http"
	}
	return fmt.Sprintf("%s://%s:%d", scheme, s.fleet.Addr(s.BMC(i).controller().index).Addr(), s.Port())
}

// DriverInfo is the driver_info of machine i as a redfish node.
func (s *Server) DriverInfo(i int) map[string]any {
	cfg := s.fleet.Config()
	info := map[string]any{"redfish_address": s.URL(i), "redfish_username": cfg.User, "redfish_password": cfg.Password, "redfish_verify_ca": false}
	if s.cfg.Systems > 1 {
		info["redfish_system_id"] = s.BMC(i).SystemPath()
	}
	return info
}

func (s *Server) hurried(d time.Duration) time.Duration {
	return time.Duration(float64(d) / cmp.Or(s.fleet.Config().Hurry, 1))
}

// at returns the BMC at a local address, nil if there is none.
func (s *Server) at(local net.Addr) *BMC {
	if i, ok := s.fleet.Index(local.(*net.TCPAddr).AddrPort().Addr().Unmap()); ok && s.bmcs[i].slot() == 0 {
		return &s.bmcs[i]
	}
	return nil
}

// peer is the BMC that has accepted a connection. A new board has a new BMC.
type peer struct{ index, board int }

type peerKey struct{}

func (b *BMC) peer() peer { return peer{b.index, b.machine.Board().Number} }

type listener struct {
	net.Listener
	s *Server
}

// Accept passes on the connections of living BMCs. A dead one stays silent until its client gives up.
func (l listener) Accept() (net.Conn, error) {
	for {
		c, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		switch b := l.s.at(c.LocalAddr()); {
		case b == nil:
			c.Close()
		case b.machine.Condition().Dead:
			go b.ignore(c)
		default:
			b.mu.Lock()
			b.stats.Connections++
			b.mu.Unlock()
			return c, nil
		}
	}
}

// ignore holds a connection while the BMC is dead. Afterwards the BMC has restarted and knows it no more.
func (b *BMC) ignore(c net.Conn) {
	defer c.Close()
	for b.machine.Condition().Dead {
		_ = c.SetReadDeadline(time.Now().Add(time.Second))
		_, err := io.Copy(io.Discard, c)
		if timeout, ok := errors.AsType[net.Error](err); !ok || !timeout.Timeout() {
			return
		}
	}
}
