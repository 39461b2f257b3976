// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"time"
	"unique"

	"ferrite/bmc/internal/hostnames"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/node"
)

// Place is where a BMC is and how to log in.
type Place struct {
	Host  string // as given
	Port  uint16
	Addr  netip.AddrPort // when host is an IP address
	Login unique.Handle[rmcp.Login]
	Route rmcp.Route // to a blade behind the BMC
	// Known is the login refusal from the node's record, nil = none.
	Known *node.Refusal
}

// String is host:port.
func (t Place) String() string {
	if strings.Contains(t.Host, ":") {
		return fmt.Sprintf("[%s]:%d", t.Host, t.Port)
	}
	return fmt.Sprintf("%s:%d", t.Host, t.Port)
}

func (t Place) name() hostnames.Name {
	if t.Login.Value().Quirks&rmcp.QuirkNoProbe != 0 {
		return hostnames.Name{Host: t.Host}
	}
	return hostnames.Name{Host: t.Host, Port: t.Port}
}

func (e *Engine) nameConfig() hostnames.Config {
	anybody := unique.Make(rmcp.Login{Priv: rmcp.PrivAdmin})
	return hostnames.Config{
		Kept: 5 * time.Minute, FailureKept: 15 * time.Second, Timeout: 10 * time.Second, AtOnce: 16,
		Lookup: net.DefaultResolver.LookupNetIP,
		Answers: func(ctx context.Context, a netip.AddrPort) bool {
			return e.Ping(ctx, BMC{Addr: a, Login: anybody}) == nil
		},
	}
}

// Find returns the BMC for a Place, resolving its host name.
func (e *Engine) Find(ctx context.Context, t Place) (BMC, error) {
	if !t.Addr.IsValid() {
		addrs, err := e.names.Wait(ctx, t.name())
		if err != nil {
			return BMC{}, err
		}
		t.Addr = netip.AddrPortFrom(addrs[0], t.Port)
	}
	return BMC{t.Addr, t.Login, t.Route}, nil
}
