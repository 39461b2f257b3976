// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmc

import (
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"ferrite/bmc/plugin"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/try/bmccheck"
	"ferrite/internal/text/textfile"
	"ferrite/node"
	"ferrite/node/enroll"
)

// target is a BMC and its login, with the flags of "node enroll".
type target struct {
	address, port, driver, program, user, passwordFile string
	set                                                []string

	// parse sets these.
	host, password string
	settings       map[string]string
}

func (t *target) parse() (err error) {
	t.host, err = parseHost(t.address)
	if err != nil {
		return err
	}
	if t.driver != "" {
		if err := cmdutil.OneOf("driver", t.driver, bmccheck.Redfish, bmccheck.IPMI); err != nil {
			return err
		}
	}
	if t.driver == bmccheck.IPMI && strings.Trim(t.address, "[]") != t.host {
		return errors.New("with --driver ipmi, ADDRESS is the host alone: put an IPMI port into --bmc-port")
	}

	keys := bmccheck.Settings()
	switch {
	case t.passwordFile == "", t.user == "" && t.program == "":
		return errors.New("wanted the BMC's login in --bmc-user and --bmc-password-file")
	case t.program == "":
	case !plugin.Installed(filepath.Dir(t.program), filepath.Base(t.program)):
		return fmt.Errorf("--program is %.80q: wanted an executable file with the name of a hardware type, like drivers/pdu", t.program)
	case strings.Trim(t.address, "[]") != t.host:
		return errors.New("with --program, ADDRESS is the host alone: put a port into --bmc-port")
	default:
		keys = []string{"plugin_system"}
	}

	t.password, err = textfile.ReadPassword(t.passwordFile)
	if err != nil {
		return fmt.Errorf("--bmc-password-file: %w", err)
	}
	t.settings = map[string]string{}
	for _, pair := range t.set {
		column, value, hasValue := strings.Cut(pair, "=")
		key := strings.TrimPrefix(enroll.TypedKey(column), "driver_info.")
		if !hasValue || !slices.Contains(keys, key) {
			return fmt.Errorf("--set has %.40q: wanted KEY=VALUE with one of %s", column, strings.Join(keys, ", "))
		}
		t.settings[key] = value
	}
	return nil
}

// parseHost checks the argument ADDRESS, which may be a URL, and returns its host as it was typed.
func parseHost(address string) (string, error) {
	if _, err := netip.ParseAddr(address); err == nil {
		return address, nil
	}
	if strings.Contains(address, "@") {
		return "", errors.New("ADDRESS holds a login: put that into --bmc-user and --bmc-password-file")
	}
	withScheme := address
	if !strings.Contains(address, "://") {
		withScheme = "https://" + address
	}
	u, err := url.Parse(withScheme)
	if err != nil || u.Hostname() == "" || strings.Trim(u.Path, "/") != "" {
		return "", fmt.Errorf("ADDRESS is %.80q: wanted one host, or a URL without a path, like https://bmc7.example:8443", address)
	}
	return u.Hostname(), nil
}

func (t *target) drivers() []string {
	if t.driver != "" {
		return []string{t.driver}
	}
	return []string{bmccheck.Redfish, bmccheck.IPMI}
}

func (t *target) driverInfo() map[string]any {
	info := map[string]any{
		"redfish_address": t.address, "redfish_username": t.user, "redfish_password": t.password,
		"ipmi_address": t.host, "ipmi_username": t.user, "ipmi_password": t.password,
	}
	if t.port != "" {
		info["ipmi_port"] = t.port
	}
	if t.program != "" {
		info = map[string]any{
			"plugin_address": t.host, "plugin_port": t.port, "plugin_username": t.user, "plugin_password": t.password,
		}
	}
	for key, value := range t.settings {
		info[key] = value
	}
	return info
}

// enrollCommand returns the command for the first protocol that works; "" = none does.
func (t *target) enrollCommand(protocols []bmccheck.Protocol) string {
	i := slices.IndexFunc(protocols, func(p bmccheck.Protocol) bool { return p.Usable })
	if i < 0 {
		return ""
	}
	driver, address := protocols[i].Driver, t.address
	if driver == bmccheck.IPMI {
		address = t.host
	}
	words := []string{"ferrite", "node", "enroll", bmccheck.NodeName, "--driver", driver, "--bmc", address}
	if driver != bmccheck.Redfish && t.port != "" {
		words = append(words, "--bmc-port", t.port)
	}
	if t.user != "" {
		words = append(words, "--bmc-user", t.user)
	}
	words = append(words, "--bmc-password-file", t.passwordFile)
	for _, key := range slices.Sorted(maps.Keys(t.settings)) {
		value := t.settings[key]
		if key == "ipmi_hex_kg_key" {
			value = node.Masked
		}
		if strings.HasPrefix(key, driver) || t.program != "" {
			words = append(words, "--set", key+"="+value)
		}
	}
	for i := range words {
		words[i] = shellWord(words[i])
	}
	return strings.Join(words, " ") + " --wait"
}

var plainWord = regexp.MustCompile(`^[\w./:=,+-]+$`)

func shellWord(text string) string {
	if plainWord.MatchString(text) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}
