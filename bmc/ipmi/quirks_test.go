// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"net/netip"
	"strings"
	"testing"

	"ferrite/bmc/ipmi/rmcp"
	"ferrite/internal/sim"
	"ferrite/node"
)

var nowhere = netip.MustParseAddrPort("192.0.2.9:623")

func TestQuirksOfANode(t *testing.T) {
	vendors := map[string]rmcp.Quirk{"acme": rmcp.QuirkOpenPriv | rmcp.QuirkSuite3}
	for _, row := range []struct {
		vendor, info, properties any
		want                     rmcp.Quirk
		err                      string
	}{
		{nil, nil, nil, 0, ""},
		{"Acme ", nil, nil, rmcp.QuirkOpenPriv | rmcp.QuirkSuite3, ""},
		{"acme", "discretereading", nil, rmcp.QuirkMixed, ""},
		{"acme", "+discretereading", nil, rmcp.QuirkOpenPriv | rmcp.QuirkSuite3 | rmcp.QuirkMixed, ""},
		{"acme", "-suite3, +noprobe", nil, rmcp.QuirkOpenPriv | rmcp.QuirkNoProbe, ""},
		{"acme", "none", nil, 0, ""},
		{"ACME", "-Suite3, +NoProbe", nil, rmcp.QuirkOpenPriv | rmcp.QuirkNoProbe, ""},
		{"acme", "", nil, rmcp.QuirkOpenPriv | rmcp.QuirkSuite3, ""},
		{"acme", nil, "none", 0, ""},
		{"acme", "discretereading", "none", rmcp.QuirkMixed, ""},
		{"other", "authcap,idzero", nil, rmcp.QuirkOld, ""},
		{"acme", "sun20,supermicro20", nil, rmcp.QuirkOpenPriv | rmcp.QuirkOld, ""},
		{"acme", "sun21", nil, 0, `"sun21" is no known quirk: wanted some of assumebmcowner, authcap, `},
		{"acme", 7.0, nil, 0, `"7" is no known quirk`},
	} {
		n := at(nowhere)
		n.Properties = map[string]any{"vendor": row.vendor}
		if row.info != nil {
			n.DriverInfo["ipmi_quirks"] = row.info
		}
		if row.properties != nil {
			n.Properties["ipmi_quirks"] = row.properties
		}
		q, err := nodeQuirks(n, vendors)
		if q != row.want || (err == nil) != (row.err == "") || err != nil && !strings.Contains(err.Error(), row.err) {
			t.Errorf("vendor %v, driver_info %v, properties %v: %b and %v, wanted %b and %q", row.vendor, row.info, row.properties, q, err, row.want, row.err)
		}
	}
}

func TestQuirksOfVendorsAreSettings(t *testing.T) {
	if builtIn["hewlett-packard"] != rmcp.QuirkMixed || builtIn["sun microsystems"] != rmcp.QuirkOpenPriv || builtIn["quanta"] != rmcp.QuirkOpenPriv {
		t.Errorf("the table says %v", builtIn)
	}
	q, err := vendorQuirks([]string{"Supermicro:none", "acme: discretereading+password16"})
	if err != nil || q["supermicro"] != 0 || q["acme"] != rmcp.QuirkMixed|rmcp.QuirkShort || q["quanta"] != rmcp.QuirkOpenPriv {
		t.Errorf("%v, %v", q, err)
	}
	for given, want := range map[string]string{"acme": "wanted VENDOR:QUIRK", ":discretereading": "wanted VENDOR:QUIRK", "acme:bad": `"bad" is no known quirk`} {
		c := Defaults()
		c.Quirks = []string{given}
		if err := c.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, wanted %q", given, err, want)
		}
	}
}

func TestUnknownQuirkIsInvalid(t *testing.T) {
	e := started(t, quick())
	if err := e.Driver().Validate(at(nowhere, "ipmi_quirks", "nonsense")); err == nil || !strings.Contains(err.Error(), "Invalid ipmi_quirks") {
		t.Errorf("validate says %v", err)
	}
}

// Quirks are no new login: a vendor that is found out later does not make the conductor prove a password.
func TestQuirksAreNoNewLogin(t *testing.T) {
	a, b := at(nowhere), at(nowhere, "ipmi_quirks", "padding")
	if newLogin(a, b) {
		t.Error("a quirk counts as a new login")
	}
	if !newLogin(a, at(nowhere, "ipmi_password", "other")) {
		t.Error("a new password does not count as a new login")
	}
}

// What each quirk does on the wire or to the login.
func TestQuirksDo(t *testing.T) {
	e := started(t, quick())
	login := func(names string, more ...any) rmcp.Login {
		tgt, err := e.target(at(nowhere, append([]any{"ipmi_quirks", names}, more...)...))
		if err != nil {
			t.Fatal(err)
		}
		return tgt.Login.Value()
	}
	long := "a password of 20 byt"
	if w := login("password16", "ipmi_password", long); w.Password != long[:16] {
		t.Errorf("password16: the password is %q", w.Password)
	}
	if w := login("none", "ipmi_password", long); w.Password != long {
		t.Errorf("without password16 the password is %q", w.Password)
	}
	if w := login("intel20"); w.User != "admin"+strings.Repeat("\x00", 11) {
		t.Errorf("intel20: the user is %q", w.User)
	}
	w := login("opensesspriv")
	h := &rmcp.Handshake{Suite: rmcp.Suites[17], Login: w}
	if h.Begin(1); h.Packet[rmcp.HeaderSize+1] != rmcp.PrivAdmin {
		t.Errorf("opensesspriv: level %d in the Open Session Request", h.Packet[rmcp.HeaderSize+1])
	}
	h.Login = login("none")
	if h.Begin(1); h.Packet[rmcp.HeaderSize+1] != 0 {
		t.Errorf("without opensesspriv: level %d in the Open Session Request", h.Packet[rmcp.HeaderSize+1])
	}
	bad := []byte{0x81, 0x1c, 0x00, 0x20, 0x04, 0x01, 0x00, 0xaa, 0x00}
	if _, ok := rmcp.ParseReply(bad, false); ok {
		t.Error("a wrong checksum passes outside of a session")
	}
	if r, ok := rmcp.ParseReply(bad, true); !ok || r.Data[0] != 0xaa {
		t.Error("a wrong checksum does not pass where the AuthCode was right")
	}
}

// A vendor's quirk helps its BMCs, as one of the node does.
func TestQuirksOfAVendorHelp(t *testing.T) {
	f := fleet(t, nil)
	if err := f.BMC(0).SetFault(sim.Intel20); err != nil {
		t.Fatal(err)
	}
	n := at(f.Addr(0))
	n.Properties = map[string]any{"vendor": "acme"}
	cfg := quick()
	cfg.Quirks = []string{"acme:intel20"}
	e := started(t, cfg)
	if err := pollOnce(t, prepare(t, e, n)); err != nil {
		t.Error(err)
	}
	if _, err := e.target(&node.Node{DriverInfo: map[string]any{"ipmi_address": "192.0.2.1"}}); err != nil {
		t.Errorf("no password at all: %v", err)
	}
}

// FreeIPMI's three workarounds of session set-up, against BMCs that FreeIPMI itself opens with them alone
// (sim.TestIpmipowerWorkarounds): with the quirk a session opens in both suites, at the highest level and below it. A code that
// is a byte too long, or made with the level of the Open Session Request, needs no quirk.
func TestQuirksOfSessionSetUp(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		f := fleet(t, func(c *sim.Config) { c.Sessions = 32 })
		for i, x := range []struct {
			fault   sim.Fault
			without string // error without the quirk; "" = none
		}{{sim.Supermicro20, ""}, {sim.Sun20, ""}, {sim.Intel20, "ipmi_username is unknown"}} {
			if err := f.BMC(i).SetFault(x.fault); err != nil {
				t.Fatal(err)
			}
			for _, suite := range []int{3, 17} {
				err := pollOnce(t, prepare(t, started(t, quick()), at(f.Addr(i), "ipmi_cipher_suite", suite)))
				if (err == nil) != (x.without == "") || err != nil && !strings.Contains(err.Error(), x.without) {
					t.Errorf("%s, suite %d, without the quirk: %v, wanted %q", x.fault, suite, err, x.without)
				}
				// A level below the highest, as the power sweep of a careful operator has: then the levels that are mixed up differ.
				for _, level := range []string{"ADMINISTRATOR", "OPERATOR"} {
					n := at(f.Addr(i), "ipmi_cipher_suite", suite, "ipmi_quirks", string(x.fault), "ipmi_priv_level", level)
					if err := pollOnce(t, prepare(t, started(t, quick()), n)); err != nil {
						t.Errorf("%s, suite %d, %s, with the quirk: %v", x.fault, suite, level, err)
					}
				}
			}
		}
	})
}
