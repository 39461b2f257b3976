// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"ferrite/node/enroll/internal/foreign"
)

const maxMapped = 256

// leftOut is the key of a heading that is mapped to nothing.
const leftOut = "-"

// usualColumns are what a heading means unless it is mapped or left out, or the machine has that column as well.
var usualColumns = map[string]string{
	"site": "extra.site", "rack": "extra.rack", "oob_ip": "bmc",
	"pm_addr": "bmc", "pm_port": "bmc_port", "pm_user": "bmc_user", "pm_password": "bmc_password",
	"power_address": "bmc", "power_type": "driver", "power_user": "bmc_user", "power_pass": "bmc_password",
	"ip_address": "ip", "netmask": "prefix", "subnet_mask": "prefix", "default_gateway": "gateway", "dns_servers": "dns",
	"serial_number": "serial", "serialnumber": "serial", "serial_no": "serial", "serial_no.": "serial", "serial_#": "serial", "s/n": "serial", "sn": "serial",
	"service_tag": "serial", "servicetag": "serial", "system_serial_number": "serial",
}

// Mapping says what the columns of a file mean. The zero value takes them as they are.
type Mapping struct {
	Ignore       []string // columns to leave out, under whichever heading
	IgnoreOthers bool     // leave out the columns that a new node cannot have, instead of refusing them

	fields   map[string]string // by folded heading
	uploaded bool              // see input
}

// Map reads the column with a heading as a field, or leaves it out if the field is empty.
func (c *Mapping) Map(heading, field string) error {
	key := cmp.Or(usualColumns[Key(field)], Key(field), leftOut)
	switch {
	case folded(heading) == "":
		return fmt.Errorf("the heading for the field %.40q is missing", field)
	case len(c.fields) == maxMapped || len(heading)+len(field) > maxDefaultBytes:
		return fmt.Errorf("wanted at most %d mapped columns of %d bytes each", maxMapped, maxDefaultBytes)
	case c.fields[folded(heading)] != "":
		return fmt.Errorf("the heading %.40q is mapped twice", heading)
	case key != leftOut && !isUsable(key):
		return fmt.Errorf("the heading %.40q is mapped to %.40q: wanted %s, or a note like extra.rack", heading, field, wantedColumns)
	case key != leftOut && slices.Contains(slices.Collect(maps.Values(c.fields)), key):
		return fmt.Errorf("two headings are mapped to %.40q: keep one, or number MAC addresses like mac1 and mac2", field)
	case c.fields == nil:
		c.fields = map[string]string{}
	}
	c.fields[folded(heading)] = key
	return nil
}

// key is Key for a heading that may be mapped.
func (c Mapping) key(heading string) string {
	if field := c.fields[folded(heading)]; field != "" {
		return field
	}
	return Key(heading)
}

// listing is a parsed file.
type listing struct {
	records  []Record
	headings map[string]string // as the file spells them, by their folded form
	table    bool              // its headings are mapped already, because the header is found by them
	keyed    bool              // it has a map from names to machines
	warnings []string          // about the whole file

	leftOut map[string]bool // see input
	lenient bool

	mergesRows bool // see workbook.MergesRows
}

func (l *listing) addHeading(heading string) {
	if l.headings == nil {
		l.headings = map[string]string{}
	}
	l.headings[folded(heading)] = heading
}

// ignoredKeys returns the keys of the columns that are left out by their names, unless the parser of a table has done that.
func (c Mapping) ignoredKeys(l *listing) (map[string]bool, error) {
	ignored := map[string]bool{}
	for _, column := range c.Ignore {
		ignored[Key(column)] = true
	}
	for heading, field := range c.fields {
		_, inFile := l.headings[heading]
		if field == leftOut && (!l.table || !inFile) { // it may be one that a translation adds, like in_use
			ignored[Key(heading)] = true
		} else if !inFile {
			return nil, fmt.Errorf("the mapped heading %.40q is not in the file, which has %s", heading, quoted(slices.Sorted(maps.Keys(l.headings)), 40))
		}
	}
	return ignored, nil
}

// publishedSecrets warns of the secrets that are mapped to a name by which nothing recognizes them any more.
func (c Mapping) publishedSecrets() (warnings []string) {
	for _, heading := range slices.Sorted(maps.Keys(c.fields)) {
		field := c.fields[heading]
		harmless := field == leftOut || field == "bmc_user" || LooksSecret(field)
		if !harmless && LooksSecret(heading) {
			warnings = append(warnings, fmt.Sprintf("the column %.40q seems to hold a secret, and every reader and export sees it in %.60s", heading, field))
		}
	}
	return warnings
}

// apply turns the entries of a file into records with the columns that Plan takes.
func (c Mapping) apply(l *listing) ([]Record, error) {
	ignored, err := c.ignoredKeys(l)
	if err != nil {
		return nil, err
	}
	marker, found := newMarker(l, c.Ignore), make([]marks, len(l.records))
	for i, r := range l.records {
		found[i] = marker.read(r)
	}
	replacesUse := slices.Contains(slices.Collect(maps.Values(c.fields)), "in_use")
	dropsUse := c.fields["in_use"] == leftOut && !replacesUse
	allFree := ignored["in_use"] || dropsUse
	has := map[string]bool{}
	for heading := range l.headings {
		has[Key(heading)] = !ignored[Key(heading)]
	}
	isIgnored := func(key string, _ any) bool { return ignored[key] }
	mapped := make([]map[string]any, len(l.records))
	for i, r := range l.records {
		maps.DeleteFunc(r.Values, isIgnored)
		mapped[i] = c.mappedValues(r.Values, l.table)
	}
	format := foreign.Recognize(has, l.keyed)
	if format != nil {
		if err := c.translate(l, format, mapped); err != nil {
			return nil, err
		}
	}
	var records []Record
	others := map[string][]string{}
	l.leftOut, l.lenient = maps.Clone(ignored), c.IgnoreOthers || format != nil
	isOther := c.otherColumns(format != nil)
	for i, r := range l.records {
		if r.Values == nil {
			continue
		}
		maps.DeleteFunc(r.Values, isIgnored)
		c.rename(r.Values, mapped[i], l.table && format == nil)
		if !l.lenient {
			expandShortNames(r.Values)
		}
		if ignored["serial"] { // also under a heading like Service Tag
			delete(r.Values, "serial")
		}
		for key, value := range r.Values {
			if !isOther(key) {
				continue
			}
			l.leftOut[key] = true
			delete(r.Values, key)
			if !marker.marking[key] {
				others[key] = append(others[key], words(value))
			}
		}
		found[i].putInto(&r, allFree, c.uploaded)
		marker.warnOfUnclear(&r, found[i])
		if format != nil { // its columns have other meanings
			r.columns = nil
		}
		records = append(records, r)
	}
	l.warnings = append(l.warnings, c.publishedSecrets()...)
	if !allFree && !replacesUse {
		l.warnings = append(l.warnings, marker.guessWarnings(c.uploaded)...)
	}
	if l.mergesRows && len(marker.marking) > 0 {
		l.warnings = append(l.warnings, "the workbook has cells that are merged over several rows, and a mark of use in one protects only its first row: repeat it in each")
	}
	if len(others) > 0 {
		l.warnings = append(l.warnings, "these columns were left out: "+quoted(slices.Sorted(maps.Keys(others)), 40))
		l.warnings = append(l.warnings, missedColumns(others, records)...)
	}
	return records, nil
}

// otherColumns returns the test for a column that is left out unasked. In a sheet that is read that way, a heading like VLAN more likely
// describes the switch than a tag for the machine, so it counts only if it is mapped.
func (c Mapping) otherColumns(ofOtherTool bool) func(key string) bool {
	mapped := slices.Collect(maps.Values(c.fields))
	return func(key string) bool {
		unasked := c.IgnoreOthers || ofOtherTool && !choosesDisk(key)
		return unasked && (!isUsable(key) || isLinkKey(key) && !slices.Contains(mapped, key))
	}
}

// mappedValues returns the values of an entry's mapped columns, by their fields.
func (c Mapping) mappedValues(values map[string]any, table bool) map[string]any {
	mapped := map[string]any{}
	for heading, field := range c.fields {
		value := values[Key(heading)]
		if table {
			value = values[field]
		}
		if value != nil && field != leftOut {
			mapped[field] = typedFor(field, value)
		}
	}
	return mapped
}

// rename moves values to their mapped fields, unless that is done, and to their usual columns.
func (c Mapping) rename(values, mapped map[string]any, done bool) {
	for heading, field := range c.fields {
		if !done && field != leftOut {
			delete(values, Key(heading))
		}
	}
	maps.Copy(values, mapped)
	for _, key := range slices.Sorted(maps.Keys(values)) {
		if column := usualColumns[key]; column != "" && values[column] == nil {
			values[column] = typedFor(column, values[key])
			delete(values, key)
		}
	}
}

// typedFor turns a number of YAML into text if its new column holds text.
func typedFor(column string, value any) any {
	if _, isNumber := value.(float64); isNumber && isText(strings.Split(column, ".")) {
		return words(value)
	}
	return value
}

// translate replaces the values of another tool's entries. Those that are no machines get none.
func (c Mapping) translate(l *listing, format *foreign.Format, mapped []map[string]any) error {
	entries := make([]foreign.Object, len(l.records))
	for i, r := range l.records {
		entries[i] = r.Values
		maps.Copy(r.Values, mapped[i])
		if ports, isPacked := r.Values["ports"].(packedPorts); isPacked {
			r.Values["ports"] = ports.unpack()
		}
	}
	var failed, skipped problems
	machines := 0
	for i, m := range format.Translate(entries) {
		r := &l.records[i]
		r.Values, r.assumed, r.noBMC, r.warnings = m.Values, m.Assumed, format.NoBMC, append(r.warnings, m.Warnings...)
		line := "line " + r.Source[strings.LastIndexByte(r.Source, ':')+1:]
		switch {
		case m.Err != nil:
			failed.add(line, m.Err.Error())
		case m.Values != nil:
			machines++
		default:
			for _, text := range r.warnings {
				skipped.add(line, text)
			}
		}
	}
	if len(failed.texts) > 0 {
		return errors.New(strings.Join(failed.lines("problems"), "; "))
	} else if machines == 0 {
		return errors.New("no machine can be enrolled: " + strings.Join(skipped.lines("reasons"), "; "))
	}
	if l.warnings = append(l.warnings, skipped.lines("warnings")...); format.Caution != "" {
		l.warnings = append(l.warnings, format.Caution)
	}
	return nil
}
