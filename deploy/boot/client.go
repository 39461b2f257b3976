// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package boot

import (
	"net"
	"net/http"
	"net/url"

	"ferrite/internal/cpuarch"
)

// Client is the machine that asks.
type Client struct {
	Addr  string // used as a sign of life
	Arch  string // as its iPXE reports it; "" = not reported
	Asked string // the host to which it has sent its request
}

func clientOf(r *http.Request) Client {
	c := Client{Addr: r.RemoteAddr, Asked: (&url.URL{Host: r.Host}).Hostname()}
	if host, _, err := net.SplitHostPort(r.RemoteAddr); err == nil {
		c.Addr = host
	}
	switch arch := cpuarch.Name(r.URL.Query().Get("arch")); {
	case arch == "i386": // iPXE for a BIOS is a 32-bit program on any x86 machine
		c.Arch = cpuarch.X86
	case arch == "loong64":
		c.Arch = "loongarch64"
	case cpuarch.Known(arch):
		c.Arch = arch
	}
	return c
}

// query passes the architecture on to the machine's next request.
func (c Client) query() string {
	if c.Arch == "" {
		return ""
	}
	return "?arch=" + c.Arch
}
