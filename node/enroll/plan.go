// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"ferrite/internal/text/hostrange"
	"ferrite/internal/text/prose"
	"ferrite/node"
)

// Enrolled is a node that the service already has.
type Enrolled struct {
	UUID       string         `json:"uuid"`
	Name       string         `json:"name"`
	Power      string         `json:"power_interface"`
	DriverInfo map[string]any `json:"driver_info"`
	MACs       []string       `json:"-"`

	State             node.State      `json:"provision_state"`
	PowerState        node.PowerState `json:"power_state"`
	NetworkData       map[string]any  `json:"network_data"`
	InstanceInfo      map[string]any  `json:"instance_info"`
	Traits            []string        `json:"traits"`
	Retired           bool            `json:"retired"`
	RetiredReason     string          `json:"retired_reason"`
	InstanceUUID      string          `json:"instance_uuid"`
	Maintenance       bool            `json:"maintenance"`
	MaintenanceReason string          `json:"maintenance_reason"`

	Internal struct {
		Released      bool `json:"released_from_use"`   // node.ReleasedKey
		FormerNetwork any  `json:"former_network_data"` // node.FormerNetworkKey
	} `json:"driver_internal_info"`
}

// EnrolledFields are the fields of a node that Enrolled holds.
var EnrolledFields = []string{
	"uuid", "name", "power_interface", "driver_info", "provision_state", "network_data", "traits", "retired", "retired_reason", "instance_uuid",
	"maintenance", "maintenance_reason", "instance_info", "driver_internal_info", "power_state",
}

func (e *Enrolled) label() string { return cmp.Or(e.Name, e.UUID) }

func (e *Enrolled) formerNetwork() map[string]any {
	n := node.Node{PowerState: e.PowerState, DriverInternalInfo: map[string]any{node.FormerNetworkKey: e.Internal.FormerNetwork}}
	return n.FormerNetwork()
}

// probe returns enough of the node to ask a driver where its BMC is.
func (e *Enrolled) probe() *node.Node {
	return &node.Node{Interfaces: map[string]string{"power": e.Power}, DriverInfo: e.DriverInfo}
}

// maxProblems is how many different problems an error lists.
const maxProblems = 20

// Plan returns the machines of the records. A machine whose name and BMC are already enrolled has its UUID set and keeps only its
// missing ports, so an interrupted run can be repeated. A node from Ironic is recognized by its UUID instead. Any other name,
// UUID, BMC, MAC or IP address that occurs twice is an error. Of the risks, only RiskMark can be allowed here.
func Plan(records []Record, defaults map[string]any, enrolled []Enrolled, drivers node.Catalog, allow ...Risk) ([]*Machine, error) {
	if err := checkColumns(records, defaults); err != nil {
		return nil, err
	}
	existing := map[string]*Enrolled{} // by unique key
	bmcOf := func(e *Enrolled) string { return drivers.MachineOf(e.probe()) }
	for i := range enrolled {
		e := &enrolled[i]
		existing["name "+cmp.Or(e.Name, e.UUID)], existing["BMC "+bmcOf(e)], existing["UUID "+e.UUID] = e, e, e
		for _, mac := range e.MACs {
			existing["MAC "+mac] = e
		}
	}
	var machines []*Machine
	var found problems
	claimed := map[string]*Machine{}
	outlets := newOutletBook(enrolled, drivers)
	claim := func(m *Machine, key string) (isNew bool) {
		if first := claimed[key]; first != nil {
			found.add(m.Source, fmt.Sprintf("%s is also given for %s (%s)", key, first.Name, first.Source))
		} else if e := existing[key]; e != nil && e.UUID != m.UUID {
			found.add(m.Source, fmt.Sprintf("%s belongs to the enrolled node %s (BMC %s)", key, cmp.Or(e.Name, e.UUID), cmp.Or(bmcOf(e), "none")))
		}
		claimed[key] = m
		return existing[key] == nil
	}
	for _, r := range records {
		m, err := newMachine(r, defaults, drivers)
		if err != nil {
			found.add(r.Source, err.Error())
			continue
		}
		var enrolledBMC string
		if e := existing["name "+m.Name]; e != nil {
			enrolledBMC = bmcOf(e)
		}
		m.checkLease(enrolledBMC, existing["BMC "+m.BMC])
		id := strings.ToLower(textOf(m.Body, "uuid"))
		if e := existing["UUID "+id]; e != nil && m.Origin != nil {
			m.UUID = e.UUID
		} else if e := existing["name "+m.Name]; e != nil && m.Origin == nil {
			m.UUID, m.WasVerified = e.UUID, e.State != node.Enroll && e.State != node.Verifying
			bringsBMC := r.noBMC != "" && enrolledBMC == "" && m.BMC != ""
			awaitsOne := e.State == node.Enroll && e.Power == m.power
			if bringsBMC && awaitsOne {
				m.addsBMC = true
			} else if enrolledBMC != m.BMC && !m.lacksBMC {
				found.add(m.Source, fmt.Sprintf("name %s belongs to an enrolled node with BMC %s, not %s", m.Name, cmp.Or(enrolledBMC, "none"), cmp.Or(m.BMC, "none")))
				found.advice = "to correct enrolled nodes, use " + advice(m.file.isUploaded(), `"ferrite node enroll --update FILE", or `, "") +
					`"ferrite node set NAME bmc=ADDRESS" (or bmc_port=PORT)`
			}
		}
		if m.UUID == "" {
			m.keepSerial(r)
		}
		if m.lacksPassword && (m.UUID == "" || m.addsBMC) {
			found.add(m.Source, askForPassword(m.file.isUploaded()))
		}
		m.planProtection(existing["UUID "+m.UUID], slices.Contains(allow, RiskMark))
		if id != "" {
			claim(m, "UUID "+id)
		}
		if claim(m, "name "+m.Name); m.BMC != "" {
			claim(m, "BMC "+m.BMC)
			if err := outlets.claim(m.Name, m.outlets); err != nil {
				found.add(m.Source, err.Error())
			}
		}
		var missing []map[string]any
		for _, port := range m.Ports {
			if claim(m, fmt.Sprint("MAC ", port["address"])) {
				missing = append(missing, port)
			}
		}
		m.Ports, machines = missing, append(machines, m)
	}
	checkAddresses(machines, enrolled, drivers, &found)
	warnOfOtherProtocols(machines, enrolled, drivers)
	return machines, found.err()
}

// problems lists each text once, because a wrong column affects every row.
type problems struct {
	texts   []string
	sources map[string][]string
	advice  string // follows the list
}

func (p *problems) add(source, text string) {
	if p.sources == nil {
		p.sources = map[string][]string{}
	}
	if p.sources[text] = append(p.sources[text], source); len(p.sources[text]) == 1 {
		p.texts = append(p.texts, text)
	}
}

// lines returns the first texts with their sources. What the user wrote is shown with escapes, so that it cannot drive a terminal.
func (p *problems) lines(noun string) (lines []string) {
	for _, text := range p.texts[:min(len(p.texts), maxProblems)] {
		where := p.sources[text][0]
		if more := len(p.sources[text]) - 1; more > 0 {
			where += fmt.Sprintf(" and %d more", more)
		}
		lines = append(lines, prose.Visible(where+": "+text))
	}
	if more := len(p.texts) - maxProblems; more > 0 {
		lines = append(lines, fmt.Sprintf("and %d more %s", more, noun))
	}
	return lines
}

const (
	maxNotes = 100 // different warnings about nodes that are listed
	maxNamed = 200 // bytes of the names in each
)

// notes is lines for sources that are the names of nodes.
func (p *problems) notes() (lines []string) {
	for _, text := range p.texts[:min(len(p.texts), maxNotes)] {
		lines = append(lines, prose.Visible(hostrange.Shorten(hostrange.Fold(p.sources[text]), maxNamed)+": "+text))
	}
	if more := len(p.texts) - maxNotes; more > 0 {
		lines = append(lines, fmt.Sprintf("and %d more warnings", more))
	}
	return lines
}

func (p *problems) err() error { return p.refusal("nothing was enrolled") }

func (p *problems) refusal(outcome string) error {
	if len(p.texts) == 0 {
		return nil
	}
	lines := p.lines("problems")
	if p.advice != "" {
		lines = append(lines, p.advice)
	}
	return fmt.Errorf("%s: %s", outcome, strings.Join(lines, "\n"))
}

// Warnings lists the warnings of machines, each once and with its place in the input. The nodes that are not marked come last, by name.
func Warnings(machines []*Machine) []string {
	var found, notMarked problems
	if len(machines) > 0 && machines[0].file != nil {
		for _, text := range machines[0].file.warnings {
			found.add(machines[0].file.name, text)
		}
	}
	for _, m := range machines {
		for _, text := range m.Warnings {
			found.add(m.Source, text)
		}
		if m.notMarked != "" {
			notMarked.add(m.Name, m.notMarked)
		}
	}
	return append(found.lines("warnings"), notMarked.notes()...)
}
