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
	"ferrite/internal/redact"
	"ferrite/internal/rootdevice"
)

const wantedColumns = "name, bmc, bmc_port, bmc_user, bmc_password, mac, ip or a field of a node"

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
	noun := "column"
	if len(names) > 1 {
		noun = "columns"
	}
	remedy := "--column 'HEADING=FIELD' says what a column means, and --ignore-other-columns leaves out the rest"
	if len(records) > 0 && records[0].file != nil && records[0].file.uploaded {
		remedy = "map a heading to its field, or leave out all other columns"
	} else if list := strings.Join(names, ","); len(list) <= 200 && plainList.MatchString(list) { // a shell takes it as it is
		remedy += fmt.Sprintf("; --ignore-columns %s leaves out the %s", list, noun)
	}
	text := fmt.Sprintf("unknown %s %s: wanted %s; %s%s", noun, quoted(names, maxProblems), wantedColumns, adviceFor(names), remedy)
	found := problems{texts: []string{text}, sources: map[string][]string{text: sources}}
	return found.err()
}

// adviceFor suggests a heading for the first unknown column of each sort. It never makes a note of a secret or of a setting.
func adviceFor(names []string) string {
	var secret, setting, note string
	for _, name := range names {
		switch field := fieldThatReads(name); {
		case field != "":
			setting = cmp.Or(setting, fmt.Sprintf("%.40q takes effect under the heading %s.%.40s; ", name, field, foldedPath(name)))
		case nearRootDevice.MatchString(name):
			setting = cmp.Or(setting, "the disk to install on is chosen under a heading like properties.root_device.serial; ")
		case LooksSecret(name):
			secret = cmp.Or(secret, fmt.Sprintf("%.40q seems to hold a secret: name it bmc_password if it is the BMC's password, and leave it out otherwise; ", name))
		case plainList.MatchString(name):
			note = cmp.Or(note, fmt.Sprintf("a heading like extra.%.40s keeps a column as a note; ", name))
		default:
			note = cmp.Or(note, "a heading like extra.NAME keeps a column as a note; ")
		}
	}
	return secret + setting + note
}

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
	secretHeading  = regexp.MustCompile(`(^|[_.])(pass|pw|pin|login|(api|kg|bmc|license|licence)_?key)($|[_.\d])|passwor|kennwort|contraseña|mot_de_passe`)
	nearRootDevice = regexp.MustCompile(`^(root|boot|install)_?(dev|disk|drive)`)
	plainList      = regexp.MustCompile(`^[\pL\d_][\pL\d_.,-]*$`)
)

// choosesDisk reports whether an unknown column seems to say which disks may be overwritten.
func choosesDisk(name string) bool {
	return nearRootDevice.MatchString(name) || name == rootdevice.SkipKey
}

// LooksSecret reports whether the name of a column or member suggests a secret.
func LooksSecret(name string) bool {
	return redact.SecretName(folded(name)) || secretHeading.MatchString(folded(name))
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
			return fmt.Errorf("a new node cannot have the field %s: remove the column, or use --ignore-columns %[1]s", name)
		}
	}
	return nil
}
