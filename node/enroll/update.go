// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"ferrite/internal/text/cell"
	"ferrite/internal/text/prose"
	"ferrite/node"
)

// Risk is a kind of change that is more often a mistake than meant. An update makes it only if the user allows it by this name.
type Risk string

// These are all risks.
const (
	RiskStale       Risk = "stale"       // the cell was edited, and somebody has changed the same value since the export
	RiskInUse       Risk = "in-use"      // it changes which machine, cards, addresses or disks a node in use stands for
	RiskSwap        Risk = "swap"        // values move between nodes, as they do when a single column is sorted
	RiskReformatted Risk = "reformatted" // it is what a spreadsheet makes of the stored value
	RiskSecret      Risk = "secret"      // it replaces a secret, which cannot be compared
	RiskMark        Risk = "mark"        // it marks a node as in use that has been released, or made available
)

// Risks lists them.
var Risks = []Risk{RiskStale, RiskInUse, RiskSwap, RiskReformatted, RiskSecret, RiskMark}

// UpdateOptions say how a file is applied to the enrolled nodes.
type UpdateOptions struct {
	Defaults   map[string]any // for new machines only
	ClearEmpty bool           // an empty cell removes the value, instead of keeping it
	Allow      []Risk
	Drivers    node.Catalog
	Cards      CardReader
}

func (o UpdateOptions) allows(risk Risk) bool { return slices.Contains(o.Allow, risk) }

// Update is what a file would change.
type Update struct {
	Changes   []*Change  // of enrolled nodes, in the order of the file
	New       []*Machine // the rows that have no node
	Unchanged int        // rows
	Absent    int        // nodes without a row, which stay
	Agreeing  int        // rows whose serial number is the BMC's
	Warnings  []string
}

// updater holds what the rows of one update share.
type updater struct {
	UpdateOptions
	Update
	enrolled                        []Enrolled
	byUUID, byName, byMAC, bySerial map[string]*Stored
	rows                            map[string]*rowUpdate // by UUID
	found                           problems              // by the places in the file
	notes                           problems              // by the names of nodes
}

// PlanUpdate compares records with the enrolled nodes. A row belongs to the node with its uuid, or else with its name. Like [Plan], it
// reports the problems of all rows at once.
func PlanUpdate(records []Record, nodes []*Stored, options UpdateOptions) (*Update, error) {
	if err := checkColumns(records, options.Defaults); err != nil {
		return nil, err
	}
	u := newUpdater(nodes, options)
	var unknown []Record
	var rows []*rowUpdate
	for i, r := range records {
		row, err := u.match(&records[i])
		switch {
		case errors.Is(err, errNoNode):
			unknown = append(unknown, r)
		case err != nil:
			u.found.add(r.Source, err.Error())
		case row != nil:
			u.rows[row.UUID], rows = row, append(rows, row)
		}
	}
	for _, row := range rows {
		if row.record.agrees {
			u.Agreeing++
		} else if !row.record.settled {
			if err := row.compare(); err != nil {
				row.refuse("%s", err)
			}
		}
		if len(row.Differences) == 0 {
			u.Unchanged++
			if len(row.emptied) == 0 {
				row.cells = nil // nothing reads them any more, and a large fleet's take much memory
			}
		} else {
			u.Changes = append(u.Changes, row.Change)
		}
	}
	var badRows error
	if len(unknown) > 0 {
		u.New, badRows = Plan(unknown, options.Defaults, u.enrolled, options.Drivers, options.Allow...)
	}
	if len(u.Changes)+len(u.New) > 0 { // its books of a large fleet take much memory
		u.checkClaims(rows)
	}
	u.checkSorted(rows)
	if err := u.found.refusal("nothing was changed"); err != nil || badRows != nil {
		return nil, errors.Join(err, explainUnknown(badRows, unknown))
	}
	u.Absent, u.Warnings = len(nodes)-len(rows), u.warnings(records[0].file, rows)
	return &u.Update, nil
}

func newUpdater(nodes []*Stored, options UpdateOptions) *updater {
	u := &updater{UpdateOptions: options, rows: map[string]*rowUpdate{}, enrolled: make([]Enrolled, 0, len(nodes))}
	u.byUUID, u.byName, u.byMAC, u.bySerial = map[string]*Stored{}, map[string]*Stored{}, map[string]*Stored{}, map[string]*Stored{}
	for _, n := range nodes {
		u.enrolled, u.byUUID[n.UUID], u.byName[n.label()] = append(u.enrolled, n.Enrolled), n, n
		u.bySerial[strings.ToLower(textOf(n.Fields, "serial"))] = n
		for _, mac := range n.MACs {
			u.byMAC[mac] = n
		}
	}
	return u
}

func explainUnknown(err error, unknown []Record) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%w\na row without an enrolled node is taken for a new machine (%s, such as %s), and no node was changed either; to rename a node, give its uuid",
		err, prose.Count(len(unknown), "row"), prose.Visible(unknown[0].Source))
}

var errNoNode = errors.New("no node is enrolled for the row")

// match finds the node of a record. It returns neither a row nor an error for one that is left out.
func (u *updater) match(r *Record) (_ *rowUpdate, err error) {
	var stamp cell.Stamp
	if text := words(r.Values[StampColumn]); text != "" {
		if stamp, err = cell.ParseStamp(text); err != nil {
			return nil, fmt.Errorf("%s: %w: export again, or empty the cell to apply the row as it is", StampColumn, err)
		}
	}
	id, name := strings.ToLower(words(r.Values["uuid"])), words(r.Values["name"])
	n := u.byUUID[id]
	if id == "" {
		n = u.byName[name]
	}
	switch {
	case n == nil && stamp.Has("uuid", id), n == nil && id == "" && stamp.Has("name", name):
		u.notes.add(cmp.Or(name, id), "the node was deleted or renamed after the export, so its row is left out; to enroll it again, empty its "+StampColumn)
		return nil, nil
	case n == nil && u.byName[name] != nil:
		return nil, fmt.Errorf("the enrolled node %s has the uuid %s, not %.40q: correct or empty that cell", name, u.byName[name].UUID, id)
	case n == nil:
		return nil, errNoNode
	case u.rows[n.UUID] != nil:
		return nil, fmt.Errorf("the node %s has a row already (%s): for a new machine, empty the uuid of a copied row", n.label(), u.rows[n.UUID].Source)
	case stamp != nil && !stamp.Has("uuid", n.UUID):
		return nil, fmt.Errorf("the %s is that of another node, as after sorting only some columns: export again, or empty the cell to apply the row as it is", StampColumn)
	}
	return &rowUpdate{Change: &Change{Source: r.Source, UUID: n.UUID, Name: n.label(), node: n}, updater: u, record: r, stamp: stamp}, nil
}

func (u *updater) warnings(file *input, rows []*rowUpdate) []string {
	ofFile := []*Machine{{file: file}}
	for _, row := range rows {
		ofFile = append(ofFile, &Machine{Source: row.Source, Warnings: row.record.warnings})
	}
	return append(Warnings(append(ofFile, u.New...)), u.notes.notes()...)
}
