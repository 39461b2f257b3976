// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"ferrite/internal/text/redact"
	"ferrite/node/inventory/wire"
	"ferrite/node/rootdevice"
)

const wantedColumns = "name, bmc, bmc_port, bmc_user, bmc_password, mac, ip or a field of a node"

// fieldThatReads returns the field in which a member has an effect, or "" if it is no more than a note.
func fieldThatReads(path string) string {
	member, _, _ := strings.Cut(path, ".")
	for _, field := range []string{"driver_info", "properties", "instance_info"} {
		if readMembers[field].MatchString(folded(member)) {
			return field
		}
	}
	return ""
}

var (
	// secretHeading matches what people write above passwords, beyond the words by which the API masks values.
	secretHeading = regexp.MustCompile(`(^|[_.])(pin|psk|creds?|login|(api|kg|bmc|ipmi|luks|license|licence)_?key)($|[_.\d])|(pass|ps?w|p/w)($|[_.\d])|` +
		`passwor|passcode|kennwort|contraseña|mot_de_passe`)
	// harmlessPass matches the words that only end like bmcpass.
	harmlessPass   = regexp.MustCompile(`(by|com|sur|over|under|multi)pass`)
	nearRootDevice = regexp.MustCompile(`^(root|boot|install)_?(dev|disk|drive)`)
)

// choosesDisk reports whether an unknown column seems to say which disks may be overwritten.
func choosesDisk(name string) bool {
	return nearRootDevice.MatchString(name) || name == rootdevice.SkipKey
}

// LooksSecret reports whether the name of a column or member suggests a secret.
func LooksSecret(name string) bool {
	const mostNames, longestName = 4096, 100
	if known, ok := secretNames.Load(name); ok {
		return known.(bool)
	}
	secret := looksSecret(name)
	if len(name) <= longestName && secretNamesKept.Add(1) <= mostNames {
		secretNames.Store(strings.Clone(name), secret)
	}
	return secret
}

// secretNames has the first answers of LooksSecret, which is asked for every member of every node.
var (
	secretNames     sync.Map
	secretNamesKept atomic.Int64
)

func looksSecret(name string) bool {
	name = folded(name)
	if strings.Contains(name, "pass") && !strings.Contains(name, "passw") {
		name = harmlessPass.ReplaceAllString(name, "$1")
	}
	return redact.SecretName(name) || secretHeading.MatchString(name)
}

// quoted lists the first of some names that a user wrote.
func quoted(names []string, most int) string {
	var list []string
	for _, name := range names[:min(len(names), most)] {
		list = append(list, fmt.Sprintf("%.40q", name))
	}
	if len(names) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(list, ","), len(names)-most)
	}
	return strings.Join(list, ",")
}

// checkCreatable refuses a field that the API only shows, or that takes effect only after creation.
func checkCreatable(body map[string]any) error {
	for _, name := range slices.Sorted(maps.Keys(body)) {
		if f, ok := wire.Nodes.Field(name); ok && !f.Create {
			return fmt.Errorf("a new node cannot have the field %s: remove the column, or leave it out", name)
		}
	}
	return nil
}
