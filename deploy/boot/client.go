// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package boot

import (
	"encoding/hex"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"

	"ferrite/internal/host/cpuarch"
	"ferrite/node/placeholder"
)

// longestSerial bounds a serial number, in characters.
const longestSerial = 64

// Client is the machine that asks.
type Client struct {
	Addr  string // used as a sign of life
	Arch  string // as its iPXE reports it; "" = not reported
	Asked string // the host to which it has sent its request

	UUID, Serial, BoardSerial string // of SMBIOS, as its iPXE reports them; "" = not reported
}

func clientOf(r *http.Request) Client {
	c := Client{Addr: r.RemoteAddr, Asked: (&url.URL{Host: r.Host}).Hostname()}
	if host, _, err := net.SplitHostPort(r.RemoteAddr); err == nil {
		c.Addr = host
	}
	query := r.URL.Query()
	c.UUID, c.Serial, c.BoardSerial = query.Get("uuid"), serialIn(query.Get("serial")), serialIn(query.Get("board"))
	switch arch := cpuarch.Name(query.Get("arch")); {
	case arch == "i386": // iPXE for a BIOS is a 32-bit program on any x86 machine
		c.Arch = cpuarch.X86
	case arch == "loong64":
		c.Arch = "loongarch64"
	case cpuarch.Known(arch):
		c.Arch = arch
	}
	return c
}

// serialIn decodes a serial number like 41-42-31; "" = it is malformed, or a placeholder.
func serialIn(digits string) string {
	text, err := hex.DecodeString(strings.ReplaceAll(digits, "-", ""))
	if err != nil {
		return ""
	}
	return fmt.Sprintf("%.*s", longestSerial, placeholder.Drop(string(text)))
}

// query passes the architecture on to the machine's next request.
func (c Client) query() string {
	if c.Arch == "" {
		return ""
	}
	return "?arch=" + c.Arch
}

// repeat returns the query with which the machine asks for its script again.
func (c Client) repeat() string {
	if c.UUID+c.Serial+c.BoardSerial == "" {
		return c.query()
	}
	return "?" + aboutMachine
}
