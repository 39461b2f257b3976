// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	_ "embed"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unique"

	"ferrite/bmc/ipmi/rmcp"
	"ferrite/node"
)

// quirkNames are the names of the quirks; they match FreeIPMI's where it has one.
var quirkNames = map[string]struct {
	bit  rmcp.Quirk
	text string
}{
	"opensesspriv":           {rmcp.QuirkOpenPriv, "the privilege level stands in the Open Session Request: the BMC takes its keys from it"},
	"nochecksumcheck":        {rmcp.QuirkOld, "nothing: inside a session the AuthCode is checked, and proves more than checksums"},
	"padding":                {rmcp.QuirkOld, "nothing: what the confidentiality pad is counted from does no harm to anybody"},
	"intel20":                {rmcp.QuirkPadUser | rmcp.QuirkOpenPriv, "opensesspriv; the user name is filled up to 16 bytes, and RAKP 3 is made without that and without the name-only bit"},
	"sun20":                  {rmcp.QuirkOpenPriv, "opensesspriv; that the code of RAKP 2 is a byte too long does no harm to anybody"},
	"supermicro20":           {rmcp.QuirkOld, "nothing: that the code of RAKP 2 is a byte too long does no harm to anybody"},
	"password16":             {rmcp.QuirkShort, "only the first 16 bytes of the password count"},
	"suite3":                 {rmcp.QuirkSuite3, "cipher suite 17 is not offered"},
	"noprobe":                {rmcp.QuirkNoProbe, "questions outside of a session are not answered: a session is tried instead"},
	"discretereading":        {rmcp.QuirkMixed, "sensors that report states have a number too, where their record names a unit"},
	"ignorescanningdisabled": {rmcp.QuirkAwake, "sensors are said to be switched off, and are not"},
	"assumebmcowner":         {rmcp.QuirkOwned, "sensors are said to be behind another controller, and are the BMC's own"},
	"sol_plain_flags":        {rmcp.QuirkSOLPlainFlags, "the console is activated with flags 0x08; its packets stay encrypted"},
	"solstatus":              {rmcp.QuirkSOLStatus, "what the BMC says about the holder of the console is ignored, so a theft goes unnoticed"},
	"solpayloadsize":         {rmcp.QuirkOld, "nothing: impossible packet sizes are always ignored"},
	"solport":                {rmcp.QuirkOld, "nothing: the announced port is always ignored"},
	"solpacketseq":           {rmcp.QuirkOld, "nothing: a BMC that ignores repeated packets is detected"},
	"solchannelsupport":      {rmcp.QuirkOld, "nothing: the channel's payload support is never asked for"},
	"serialalertsdeferred":   {rmcp.QuirkOld, "nothing: serial alerts are always deferred"},
	"authcap":                {rmcp.QuirkOld, "nothing: about IPMI 1.5"},
	"idzero":                 {rmcp.QuirkOld, "nothing: about IPMI 1.5"},
	"unexpectedauth":         {rmcp.QuirkOld, "nothing: about IPMI 1.5"},
	"forcepermsg":            {rmcp.QuirkOld, "nothing: about IPMI 1.5"},
	"endianseq":              {rmcp.QuirkOld, "nothing: about IPMI 1.5"},
	"noauthcodecheck":        {rmcp.QuirkOld, "nothing: about IPMI 1.5, and AuthCodes are always checked"},
	"ipmiping":               {rmcp.QuirkOld, "nothing: probes are always IPMI requests"},
	"integritycheckvalue":    {rmcp.QuirkOld, "nothing: about cipher suite 0"},
}

//go:embed quirks.txt
var quirkTable string

var builtIn = parseTable(quirkTable)

// parseTable reads the table of quirks; a wrong line in it is a mistake in this package.
func parseTable(text string) map[string]rmcp.Quirk {
	out := map[string]rmcp.Quirk{}
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		vendor, names, _ := strings.Cut(line, ":")
		q, err := parseQuirks(strings.Fields(names), 0)
		if err != nil {
			panic(err)
		}
		out[strings.TrimSpace(vendor)] = q
	}
	return out
}

// parseQuirks parses names: "+name" adds to the earlier quirks, "-name" removes one, and plain names replace them.
func parseQuirks(names []string, before rmcp.Quirk) (rmcp.Quirk, error) {
	var q rmcp.Quirk
	if slices.ContainsFunc(names, func(s string) bool { return s != "" && strings.ContainsRune("+-", rune(s[0])) }) || len(names) == 0 {
		q = before
	}
	for _, name := range names {
		if strings.EqualFold(name, "none") {
			q = 0
			continue
		}
		known, ok := quirkNames[strings.ToLower(strings.TrimLeft(name, "+-"))]
		if !ok {
			return 0, fmt.Errorf("%q is no known quirk: wanted some of %s, or none", name, strings.Join(slices.Sorted(maps.Keys(quirkNames)), ", "))
		}
		if name[0] == '-' {
			q &^= known.bit
		} else {
			q |= known.bit
		}
	}
	return q, nil
}

// vendorQuirks returns the built-in quirks with the configured overrides.
func vendorQuirks(given []string) (map[string]rmcp.Quirk, error) {
	out := maps.Clone(builtIn)
	for _, entry := range given {
		vendor, names, ok := strings.Cut(entry, ":")
		vendor = strings.ToLower(strings.TrimSpace(vendor))
		if !ok || vendor == "" {
			return nil, fmt.Errorf("ipmi.quirks holds %q: wanted VENDOR:QUIRK+QUIRK", entry)
		}
		q, err := parseQuirks(strings.FieldsFunc(names, func(r rune) bool { return r == '+' || r == ' ' }), 0)
		if err != nil {
			return nil, fmt.Errorf("ipmi.quirks for %s: %w", vendor, err)
		}
		out[vendor] = q
	}
	return out, nil
}

// nodeQuirks returns the quirks from a node's driver_info or properties, else those of its vendor.
func nodeQuirks(n *node.Node, vendors map[string]rmcp.Quirk) (rmcp.Quirk, error) {
	vendor, _ := n.Properties["vendor"].(string)
	q := vendors[strings.ToLower(strings.TrimSpace(vendor))]
	for _, from := range []map[string]any{n.DriverInfo, n.Properties} {
		text, given := str(from["ipmi_quirks"])
		if !given {
			continue
		}
		own, err := parseQuirks(strings.FieldsFunc(text, func(r rune) bool { return r == ',' || r == ' ' }), q)
		if err != nil {
			return 0, invalid(n, "Invalid ipmi_quirks: %s", err)
		}
		return own, nil
	}
	return q, nil
}

// target is parseInfo with the client's own table of quirks, applied to the login.
func (e *Client) target(n *node.Node) (target, error) {
	t, err := parseInfo(n)
	if err != nil {
		return t, err
	}
	who := t.Login.Value()
	vendors, others := e.quirks, rmcp.Quirk(0)
	if t.Route.Bridged() { // blades of all vendors share one session
		vendors, others = nil, sensorQuirks
	}
	if who.Quirks, err = nodeQuirks(n, vendors); err != nil {
		return t, err
	}
	who.Quirks &^= others
	if who.Quirks&rmcp.QuirkShort != 0 && len(who.Password) > 16 {
		who.Password = who.Password[:16]
	}
	if who.Quirks&rmcp.QuirkPadUser != 0 && len(who.User) < 16 {
		who.User += strings.Repeat("\x00", 16-len(who.User))
	}
	t.Login = unique.Make(who)
	return t, nil
}
