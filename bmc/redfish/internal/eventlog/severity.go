// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package eventlog

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"ferrite/node"
	"ferrite/node/inventory/health"
)

// Severity is optional in a log entry, and Supermicro's X10 never has it. Such an entry is rated by its codes and its words.

// rating is how bad an entry is. The zero value is no fault.
type rating struct {
	severity  string
	condition string // "" = the entry's words say it
}

var (
	failed        = rating{severity: node.HealthCritical}
	uncorrectable = rating{node.HealthCritical, health.Uncorrectable}
	impaired      = rating{severity: node.HealthWarning}
	manyErrors    = rating{node.HealthWarning, health.ManyErrors}
	unclear       = rating{node.HealthWarning, "logged an event of unknown severity"}
)

// ratedCodes has the faults that only a log shows, by sensor type and offset (IPMI v2.0, table 42-3).
var ratedCodes = map[uint64]map[uint64]rating{
	0x07: { // processor
		0: failed, 1: failed, 2: failed, 3: failed, 4: failed, 5: failed, 6: uncorrectable, 8: failed, 10: impaired, 11: uncorrectable,
	},
	0x0c: { // memory
		1: uncorrectable, 2: uncorrectable, 3: failed, 4: impaired, 5: manyErrors, 7: impaired, 9: impaired, 10: failed,
	},
	0x13: { // bus
		1: failed, 2: uncorrectable, 4: uncorrectable, 5: uncorrectable, 6: failed, 8: uncorrectable, 9: failed, 10: uncorrectable, 11: impaired,
	},
}

// ratedWords is searched from the top. Only the names of errors are critical, because that can keep a machine out of use.
var ratedWords = []meaning[*rating]{
	means(`de-?assert|no longer|recovered|restored|cleared|no (\w+ )?(error|fault|failure)`, &rating{}),
	means(`non-?\s?fatal`, &impaired),
	means(`(un-?|non-?)correct(able|ed)|multi-bit`, &uncorrectable),
	means(`fatal|ierr\b|caterr|thermal trip|pci [ps]err`, &failed),
	means(`correct(able|ed).*(limit|threshold|exceed|logging disabled)`, &manyErrors),
	means(`correct(able|ed)`, &rating{}), // sound memory has some
	means(`error|fail|fault|lost|degraded|going (high|low)|intrusion|leak`, &impaired),
	means(`presen|added|installed|inserted|enabled|normal|ok\b|success|complete|software nmi|diagnostic interrupt`, &rating{}),
}

// severityWords are the standard's three, and other words for good news.
var severityWords = []string{"ok", "warning", "critical", "info", "informational", "normal"}

// hasSeverity reports whether the BMC has rated an entry itself.
func hasSeverity(o object) bool {
	return slices.Contains(severityWords, strings.ToLower(o.Text("Severity")))
}

// isInferred reports whether only Ferrite's own rating can make an entry count.
func isInferred(o object) bool { return !hasSeverity(o) && !endsAFault(o) }

// rate returns the BMC's rating, or else the worse of those by codes and by words.
func rate(o object) rating {
	if !isInferred(o) {
		return rating{severity: health.Severity(o.Text("Severity"))}
	}

	byCodes, hasCodes := rateCodes(o)
	byWords := first(ratedWords, o.Text("Severity")+" "+wordsOf(keyOf(o))+" "+o.Text("Message"))
	if byWords == nil && !hasCodes && first(kinds, classOf(o)).OnlyLogged() { // no sensor would show it later
		return unclear
	}

	byWords = cmp.Or(byWords, &rating{})
	if health.Worse(byWords.severity, byCodes.severity) {
		return *byWords
	}
	return byCodes
}

// rateCodes rates the IPMI event that Supermicro adds to an entry, and reports whether it is of a type in ratedCodes.
func rateCodes(o object) (rating, bool) {
	const (
		specificAssertion = "0x6f"
		offsetBits        = 0x0f
	)
	raw := o.Object("Oem", "Supermicro", "RawEventData")
	data, err := strconv.ParseUint(raw.Text("EventData1"), 0, 8)
	if err != nil || !strings.EqualFold(raw.Text("EventDirAndType"), specificAssertion) {
		return rating{}, false
	}

	sensorType, _ := strconv.ParseUint(raw.Text("SensorType"), 0, 8) // an invalid one has no row
	byOffset, known := ratedCodes[sensorType]
	return byOffset[data&offsetBits], known
}
