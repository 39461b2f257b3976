// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// restriction is an option of Ironic's by which a site forbids or protects something, and which Ferrite does not apply. Dropping it like a
// preference would leave the site less protected than its settings say.
type restriction struct {
	keys     []string
	restrict func(value string) bool // whether a value asks for more than Ferrite does anyway
	unless   func(*Config) bool      // whether other settings give the same protection; nil = none can
	instead  string                  // what holds here, or what to set
}

func isSet(value string) bool { return value != "" }

func isTrue(value string) bool { on, _ := boolean(value); return on }

func isFalse(value string) bool { on, ok := boolean(value); return ok && !on }

// isPath is for options that take a boolean or the path of a CA.
func isPath(value string) bool { _, ok := boolean(value); return value != "" && !ok }

func is(word string) func(string) bool {
	return func(value string) bool { return strings.EqualFold(value, word) }
}

func isNot(byDefault string) func(string) bool {
	return func(value string) bool { return value != "" && value != byDefault }
}

func below(limit int) func(string) bool {
	return func(value string) bool { n, err := strconv.Atoi(value); return err == nil && n < limit }
}

func given(key string) func(*Config) bool { return func(c *Config) bool { return c.Given(key) } }

func keys(text string) []string { return strings.Fields(text) }

// foldersAllowed reports whether all boot_folders lie within file_url_allowed_paths.
func foldersAllowed(c *Config) bool {
	allowed := strings.Split(c.ignored["file_url_allowed_paths"].text, ",")
	return !slices.ContainsFunc(c.Strings("boot_folders"), func(folder string) bool {
		return !slices.ContainsFunc(allowed, func(top string) bool {
			rest, err := filepath.Rel(strings.TrimSpace(top), folder)
			return err == nil && filepath.IsLocal(rest)
		})
	})
}

const useTLS = "set api_tls_cert and api_tls_key"

// restrictions come from ironic/conf and from the oslo libraries that Ironic loads. Options of parts that Ferrite lacks are left out
// if nothing is open without them, like those of json_rpc. Ironic's default of an option is no decision of the site, so it never counts.
var restrictions = []restriction{
	{keys("api.enable_ssl_api vnc.enable_ssl"), isTrue, (*Config).HTTPS, useTLS},
	{keys("ssl.ca_file"), isSet, nil, "the API asks for no client certificates: use auth_strategy, or a proxy"},
	{keys("vnc.tls_minimum_version"), is("1.3"), nil, "TLS 1.2 is accepted too"},
	{keys("api.tls_ciphers vnc.tls_ciphers agent.tls_ciphers webserver_tls_ciphers ssl.ciphers"), isSet, nil, "the cipher suites are Go's defaults"},
	{keys("api.middleware"), isSet, nil, "no middleware is loaded: put a proxy in front of the API"},
	{keys("api.network_data_schema"), isNot("$pybasedir/api/controllers/v1/network-data-schema.json"), nil, "network_data is not checked against a site's schema"},
	{keys("api.max_json_body_depth"), below(25), nil, "a body may have 25 levels"},
	{keys("api.max_json_body_size api.max_json_body_size_provision api.max_json_body_size_inspection"), below(1 << 10), nil, "a body may have 1 MB"},
	{keys("api.disallowed_enrollment_boot_modes disallowed_deployment_boot_modes"), isSet, nil, "both boot modes are allowed"},
	{keys("keystone_authtoken.enforce_token_bind"), func(v string) bool { return v != "" && v != "permissive" && v != "disabled" }, nil, "token binding is not checked"},

	{keys("agent.verify_ca"), isPath, nil, "an agent is trusted by the certificate in its first heartbeat, or else by the system's authorities"},
	{keys("agent.allow_md5_checksum"), isFalse, nil, "MD5 checksums are accepted"},
	{keys("disable_zstandard_decompression"), isTrue, func(c *Config) bool { return c.Int("image_unpack_max_mb") == 0 }, "set image_unpack_max_mb to 0"},
	{keys("disable_support_for_checksum_files"), isTrue, nil, "a checksum may be the URL of a file"},
	{keys("conductor_always_validates_images"), isTrue, func(c *Config) bool { return c.String("image_download_source") == "local" }, "set image_download_source to local"},
	{keys("file_url_allowed_paths"), func(string) bool { return true }, foldersAllowed, "files below boot_folders are allowed, and it lists others"},
	{keys("error_on_ramdisk_config_inconsistency"), isTrue, nil, "a node's kernel may be booted with the ramdisk of the settings"},
	{keys("max_conductor_wait_step_seconds"), below(30), nil, "a wait step may take 30 seconds"},
	{keys("verify_step_priority_override"), regexp.MustCompile(`:\s*0+\b`).MatchString, nil, "verify steps cannot be disabled"},

	{keys("ironic_networking.allowed_vlans"), isSet, nil, "Ferrite configures switches only through Neutron"},
}

// Unenforced describes the given options that restrict something in Ironic and have no effect here. "config check" fails for them.
func (c *Config) Unenforced() (out []string) {
	for _, r := range restrictions {
		for _, key := range r.keys {
			if v, ok := c.ignored[key]; ok && r.restrict(v.text) && (r.unless == nil || !r.unless(c)) {
				out = append(out, fmt.Sprintf("%s: %s is a restriction that Ferrite does not apply: %s. Remove it once you accept that", v.source, key, r.instead))
			}
		}
	}
	return append(out, c.withheld...)
}

// ignore remembers an entry of Ironic's that is no option here, for translate and Unenforced.
func (c *Config) ignore(e entry) {
	text, _ := c.text(e, Option{Note: "unused"}) // only the value of an option in use can be refused
	c.ignored[strings.ToLower(e.key)] = value{text: strings.TrimSpace(text), source: e.at}
}
