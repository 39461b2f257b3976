// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"ferrite/internal/text/prose"
	"ferrite/node/enroll/internal/leases"
)

// Suggestion is a likely meaning of an unknown column.
type Suggestion struct {
	Heading string // as the file spells it
	Field   string // for Mapping.Map; "" = leave it out
	Remark  string // "" = none
}

// UnknownColumnsError refuses a file for all its unknown columns at once, so that one correction is enough.
type UnknownColumnsError struct {
	Suggestions []Suggestion

	source   string
	keys     []string
	uploaded bool
}

// namedFirst is how many columns the first line of the error names.
const namedFirst = 3

// Error has a short first line, and then one for each column.
func (e *UnknownColumnsError) Error() string {
	noun := "column"
	if len(e.keys) > 1 {
		noun = "columns"
	}
	lines := []string{fmt.Sprintf("nothing was written: %s: unknown %s %s", e.source, noun, quoted(e.keys, namedFirst))}
	for _, s := range e.Suggestions[:min(len(e.Suggestions), maxSuggestions)] {
		lines = append(lines, strings.TrimSuffix(fmt.Sprintf("%.40q -> %s: %s", s.Heading, cmp.Or(s.Field, "left out"), s.Remark), ": "))
	}
	for i, line := range lines {
		lines[i] = prose.Visible(line)
	}
	if e.uploaded { // a page shows it as one paragraph
		return strings.Join(append(lines, "map a heading to its field, or leave out all other columns"), "; ")
	}
	return strings.Join(lines, "\n")
}

// maxSuggestions bounds the lines of the error.
const maxSuggestions = 40

func checkColumns(records []Record, defaults map[string]any) error {
	for _, key := range slices.Sorted(maps.Keys(defaults)) {
		if !isKnown(key) || isReadOnly(key) {
			return fmt.Errorf("nothing was written: the values for all nodes have the unknown column %.40q: wanted %s, or a note like extra.rack", key, wantedColumns)
		}
	}
	e, unknown := &UnknownColumnsError{}, map[string][]string{}
	for _, r := range records {
		for key, value := range r.Values {
			if !isKnown(key) {
				unknown[key], e.source = append(unknown[key], words(value)), cmp.Or(e.source, r.header, r.Source)
			}
		}
	}
	if len(unknown) == 0 {
		return nil
	}
	file := cmp.Or(records[0].file, &input{})
	e.keys, e.uploaded, e.Suggestions = slices.Sorted(maps.Keys(unknown)), file.uploaded, suggest(unknown, records, defaults)
	for i, key := range e.keys {
		e.Suggestions[i].Heading = cmp.Or(file.headings[key], key)
	}
	return e
}

// missedColumns warns of the columns that were left out although they seem to say how a machine is reached, or whether it is in use.
func missedColumns(others map[string][]string, records []Record) (warnings []string) {
	showsUse := slices.ContainsFunc(records, func(r Record) bool { return r.Values["in_use"] != nil })
	for _, s := range suggest(others, records, nil) {
		if isLinkKey(s.Heading) {
			s.Field = s.Heading
		}
		if holdsPorts(s.Field) || IsAddressKey(s.Field) || s.Field == "bmc" || s.Field == "driver" {
			warnings = append(warnings, fmt.Sprintf("the column %.40q was left out: if it means %s, map it to that", s.Heading, s.Field))
		} else if !showsUse && mayHideUse(s.Heading) {
			warnings = append(warnings, fmt.Sprintf("the column %.40q was left out: %s", s.Heading, protectsNothing))
		}
	}
	return warnings
}

var (
	bmcHeading     = regexp.MustCompile(`(^|_)(bmc|ipmi|i?drac|ilo\d?|xcc|imm|cimc|i?lom|oob|mgmt|management|redfish)(_|$)`)
	dnsHeading     = regexp.MustCompile(`dns|name_?server|resolver`)
	gatewayHeading = regexp.MustCompile(`gateway|router|(^|_)gw(_|$)`)
	prefixHeading  = regexp.MustCompile(`mask|prefix`)
	serialHeading  = regexp.MustCompile(`^((chassis|system|server|machine)_?)?seri(al|en?)_?(n[or]|num|number|nummer)?$`)
	diskHeading    = regexp.MustCompile(`^(root|boot|install)_?(dev|device|disk|drive)(_(serial|serial_number|sn))?$`)
	imageHeading   = regexp.MustCompile(`^image_(source|checksum|os_hash_(algo|value)|type|disk_format)$`)
	loginHeading   = regexp.MustCompile(`^(?:bmc|ipmi|i?drac|ilo\d?|xcc|imm|cimc|i?lom|oob|redfish)_?(?:(user(?:_?name)?)|pass(?:wd|word)?|pwd?)$`)
	driverName     = regexp.MustCompile(`^(?i:ipmi|redfish|idrac)$`)
	notInNote      = regexp.MustCompile(`[^\pL\d]+`)
)

// noteName returns a heading as a member of extra that needs no quotes.
func noteName(key string) string {
	return cmp.Or(strings.Trim(fmt.Sprintf("%.40s", notInNote.ReplaceAllString(strings.ToLower(key), "_")), "_"), "note")
}

// guesser finds meanings for columns, each meaning once.
type guesser struct {
	taken map[string]bool // the fields that the input has, or that were suggested
}

// suggest returns a suggestion for each column, in the order of their keys. With all of them the file has no unknown column left.
// A column that is not understood may hold a secret under any heading, so it is left out (F4).
func suggest(columns map[string][]string, records []Record, defaults map[string]any) []Suggestion {
	g := guesser{taken: map[string]bool{}}
	for _, r := range append(slices.Clip(records), Record{Values: defaults}) {
		for key := range r.Values {
			g.taken[key] = true
		}
	}
	// There is always a default driver, which a column overrides.
	g.taken["driver"] = slices.ContainsFunc(records, func(r Record) bool { return r.Values["driver"] != nil })

	keys := slices.Sorted(maps.Keys(columns))
	all := make([]Suggestion, len(keys))
	for _, guess := range []func(key string, values []string) (field, remark string){g.login, g.setting, g.address, leaveOut} { // an ip needs the others first
		for i, key := range keys {
			if all[i].Heading != "" {
				continue
			}
			field, remark := guess(key, columns[key])
			if field != "" && !g.taken[field] || field == "" && remark != "" {
				all[i], g.taken[field] = Suggestion{key, field, remark}, true
			}
		}
	}
	return all
}

// each reports whether all words of all values pass a test.
func each(values []string, test func(word string) bool) bool {
	for _, value := range values {
		words := strings.Fields(macSeparators.Replace(value))
		if len(words) == 0 || slices.ContainsFunc(words, func(word string) bool { return !test(word) }) {
			return false
		}
	}
	return true
}

func isNoDriver(value string) bool { return !driverName.MatchString(value) }

func isMAC(word string) bool { return leases.ParseMAC(word) != "" }

func isIP(word string) bool {
	_, err := netip.ParseAddr(word)
	return err == nil
}

func isPrefix(word string) bool {
	_, err := netip.ParsePrefix(word)
	return err == nil
}

func begins(prefix string) func(string) bool {
	return func(word string) bool { return strings.HasPrefix(word, prefix) }
}

// unused returns the first name that no column has of name, name2, name3 and so on.
func (g guesser) unused(name string) string {
	field := name
	for i := 2; g.taken[field] && i <= maxMapped; i++ {
		field = name + strconv.Itoa(i)
	}
	return field
}

// login recognizes the user and the password of a BMC, under headings like Confluent's bmcuser and bmcpass.
func (guesser) login(key string, _ []string) (field, remark string) {
	switch match := loginHeading.FindStringSubmatch(key); {
	case match == nil:
		return "", ""
	case match[1] != "":
		return "bmc_user", ""
	}
	return "bmc_password", "it is stored as a secret"
}

// setting recognizes the columns that Ferrite acts on. It never guesses what a secret is for.
func (g guesser) setting(key string, values []string) (field, remark string) {
	const disk = "it chooses the disk that is overwritten"
	reader, ofBMC := fieldThatReads(key), bmcHeading.MatchString(key)
	if strings.HasPrefix(key, "image_") && !imageHeading.MatchString(key) {
		reader = ""
	}
	switch {
	case LooksSecret(key):
		return "", ""
	case ofBMC && strings.Contains(key, "mac") && each(values, isMAC):
		return "bmc_mac", "the command finds the BMC by it in a file of DHCP leases"
	case reader != "" && !strings.Contains(key, "_mac"): // see Key
		return reader + "." + foldedPath(key), "there it takes effect"
	case (choosesDisk(key) || key == "disk") && each(values, begins("/dev/disk/by-path/")):
		return "properties.root_device.by_path", disk
	case (choosesDisk(key) || key == "disk") && each(values, begins("/dev/")):
		return "properties.root_device.name", disk
	case diskHeading.MatchString(noteName(key)):
		return "properties.root_device.serial", disk + "; wwn, model or size can replace serial"
	case strings.Contains(key, "mac") && each(values, isMAC):
		return g.unused("mac"), "each address becomes a port"
	case !slices.ContainsFunc(values, isNoDriver):
		return "driver", ""
	case serialHeading.MatchString(noteName(key)):
		return "serial", "it is compared with the BMC's"
	case dnsHeading.MatchString(key) && !ofBMC && each(values, isIP):
		return "dns", ""
	case gatewayHeading.MatchString(key) && !ofBMC && each(values, isIP):
		return "gateway", ""
	case prefixHeading.MatchString(key) && !ofBMC && each(values, isIP):
		return "prefix", ""
	}
	return "", ""
}

// address recognizes the address of a machine or of its BMC.
func (g guesser) address(key string, values []string) (field, remark string) {
	hosts := each(values, func(word string) bool { return isIP(word) || isPrefix(word) })
	switch {
	case !hosts || dnsHeading.MatchString(key) || gatewayHeading.MatchString(key) || prefixHeading.MatchString(key):
		return "", ""
	case bmcHeading.MatchString(key):
		return "bmc", ""
	case !g.taken["mac"] && !g.taken["mac1"] || g.taken["ip"]:
		return "", ""
	case g.taken["prefix"] || each(values, isPrefix):
		return "ip", "the static address of the installed system"
	}
	return "", "to give the installed system this address, map it to ip, and give all nodes a prefix like 24; " + howToKeep(key)
}

const protectsNothing = "it protects no machine, so mark those that must not be erased in a column in_use"

// mayHideUse reports whether a column may show use in words that are not understood.
func mayHideUse(key string) bool {
	kind := markKindOf(key)
	soundsLikeUse := kind == noMark && nearUse.MatchString(noteName(key))
	return soundsLikeUse || kind == markStatus || key == "state"
}

func howToKeep(key string) string {
	return fmt.Sprintf("to keep it as a note that every reader sees, map it to extra.%s", noteName(key))
}

// leaveOut has a remark for any column.
func leaveOut(key string, values []string) (field, remark string) {
	kind := markKindOf(key)
	isMark := func(value string) bool {
		use, _ := kind.read(key, value)
		return use != ""
	}
	switch {
	case LooksSecret(key):
		return "", "it seems to hold a secret; map it to bmc_password if it is the BMC's password"
	case loginHeading.MatchString(key):
		return "", "map it to bmc_user if it is the BMC's user"
	case slices.ContainsFunc(values, isMark):
		remark = "the machines that it shows as in use are still protected; "
	case mayHideUse(key):
		remark = protectsNothing + "; "
	case choosesDisk(key):
		remark = "if it chooses the disk that is overwritten, map it to a hint like properties.root_device.serial; "
	case strings.Contains(key, "vlan"):
		remark = "map it to vlan if the installed system must tag its traffic; "
	}
	return "", remark + howToKeep(key)
}
