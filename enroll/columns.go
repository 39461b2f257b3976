// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"ferrite/httpapi/wire"
)

var (
	keySeparators = regexp.MustCompile(`[\s\x{a0}_-]+`)
	bmcSynonym    = regexp.MustCompile(`^(ipmi|idrac|ilo|xcc)(_|$)`)
	numberedMAC   = regexp.MustCompile(`^(mac(_address)?_?\d+|(nic|eth)_?\d+_mac(_address)?)$`)
	aliases       = map[string]string{
		"hostname": "name", "host_name": "name", "node_name": "name",
		"bmc_address": "bmc", "bmc_ip": "bmc", "bmc_ip_address": "bmc",
		"user": "bmc_user", "username": "bmc_user", "user_name": "bmc_user", "bmc_username": "bmc_user", "bmc_user_name": "bmc_user",
		"password": "bmc_password", "macs": "mac", "mac_address": "mac",
	}
)

// Key returns the canonical name of a column: "BMC Address" is "bmc". The member of an object, as in extra.Rack, keeps its spelling.
func Key(column string) string {
	name, member, dotted := strings.Cut(strings.TrimSpace(column), ".")
	name = keySeparators.ReplaceAllString(strings.ToLower(name), "_")
	if dotted {
		return name + "." + member
	}
	generic := bmcSynonym.ReplaceAllString(name, "bmc$2")
	if loginKeys[generic] != "" {
		return generic
	}
	return cmp.Or(aliases[generic], name)
}

func holdsPorts(key string) bool {
	return key == "mac" || key == "ports" || numberedMAC.MatchString(key)
}

func isKnown(key string) bool {
	name, _, _ := strings.Cut(key, ".")
	_, isField := wire.Nodes.Field(name)
	return isField || loginKeys[key] != "" || holdsPorts(key)
}

// checkColumns names the unknown columns of the whole input in one problem, so that one correction is enough.
func checkColumns(records []Record, defaults map[string]any) error {
	unknown := map[string]bool{}
	var sources []string
	check := func(source string, values map[string]any) {
		for key := range values {
			if isKnown(key) {
				continue
			}
			unknown[key] = true
			if len(sources) == 0 || sources[len(sources)-1] != source {
				sources = append(sources, source)
			}
		}
	}
	for _, r := range records {
		check(cmp.Or(r.header, r.Source), r.Values)
	}
	check("the values for all nodes", defaults)
	if len(unknown) == 0 {
		return nil
	}
	names := slices.Sorted(maps.Keys(unknown))
	var quoted []string
	for _, name := range names[:min(len(names), maxProblems)] {
		quoted = append(quoted, fmt.Sprintf("%.40q", name))
	}
	list, noun := strings.Join(quoted, ","), "column"
	if len(names) > 1 {
		noun = "columns"
	}
	text := fmt.Sprintf("unknown %s %s: wanted name, bmc, bmc_port, bmc_user, bmc_password, mac, or a field of a node; "+
		"a heading like extra.%.40s keeps a column as a note, and --ignore-columns %s leaves out the %s", noun, list, names[0], pasted(names), noun)
	found := problems{texts: []string{text}, sources: map[string][]string{text: sources}}
	return found.err()
}

var plainList = regexp.MustCompile(`^[\pL\d_][\pL\d_.,-]{0,200}$`)

// pasted returns names as the value of a flag, or a placeholder if a shell would not take them as they are.
func pasted(names []string) string {
	if list := strings.Join(names, ","); plainList.MatchString(list) {
		return list
	}
	return "NAME,NAME"
}
