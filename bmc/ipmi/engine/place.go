// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"fmt"
	"net/netip"
	"strings"
	"unique"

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

// Find returns the BMC for a Place, resolving its host name.
func (e *Engine) Find(ctx context.Context, t Place) (BMC, error) {
	if !t.Addr.IsValid() {
		a, err := e.names.wait(ctx, t.Host)
		if err != nil {
			return BMC{}, err
		}
		t.Addr = netip.AddrPortFrom(a, t.Port)
	}
	return BMC{t.Addr, t.Login, t.Route}, nil
}
