// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"ferrite/httpapi/internal/obstacle"
	"ferrite/httpapi/internal/openapi"
	"ferrite/httpapi/policy"
	"ferrite/node"
)

const (
	summaryClasses = 64 // distinct classes; the rest are merged into one
	summaryNames   = 20 // nodes listed per kind of trouble
	otherClass     = "(others)"
)

// summary is what operators ask first: how many nodes are in which state, which are in trouble, and what BMCs there are.
type summary struct {
	Conductor   string         `json:"conductor"`
	Nodes       int            `json:"nodes"`
	Power       map[string]int `json:"power_state"`
	Provision   map[string]int `json:"provision_state"`
	Maintenance map[string]int `json:"maintenance"` // by fault; "none" = set by a user
	Faults      []troubled     `json:"faults"`      // the first nodes in maintenance with a fault
	Quarantined int            `json:"quarantined"`
	Quarantine  []troubled     `json:"quarantine"` // the first of them
	Operations  int            `json:"operations"`
	Oldest      *held          `json:"oldest_operation"`
	Classes     []*class       `json:"classes"` // by driver, then vendor

	// FirmwareWork counts the nodes whose BMC may be writing firmware or settings. Operations misses those whose flow waits for it.
	FirmwareWork  int        `json:"firmware_work"`
	FirmwareNodes []troubled `json:"firmware_nodes"` // the first of them
}

// troubled is a node in trouble.
type troubled struct {
	Node string `json:"node_uuid"`
	Name string `json:"node_name"`
	Why  string `json:"why"`
}

// class is the nodes of one driver and vendor.
type class struct {
	Driver  string         `json:"driver"`
	Vendor  string         `json:"vendor"` // "" = not known yet
	Nodes   int            `json:"nodes"`
	Power   map[string]int `json:"power_state"`
	Failing int            `json:"failing"`       // power sync failed on them last time, retries are left
	GivenUp int            `json:"given_up"`      // in fault "power failure"
	Refused int            `json:"login_refused"` // whose last error is that the BMC refused the login
	Suites  map[string]int `json:"cipher_suites"` // as set in driver_info; "" = autodetected
	Sample  *troubled      `json:"sample"`        // a healthy node, if there is one; its why holds the BMC address
	well    bool
}

func summaryRoutes() []route {
	return []route{{
		method: get, path: "/x/summary", rule: policy.Must("cluster:get_nodes"), handle: strict(summarize), rank: node.RankBulk,
		doc: openapi.OK("Count nodes by state", openapi.For[summary]("Summary")),
	}}
}

// summarize is GET /v1/x/summary (P6): counts over all nodes, in one walk over the memory.
func summarize(r *request) error {
	if err := r.operator(); err != nil {
		return err
	}
	s := &summary{Conductor: r.s.cfg.Members.Self(), Power: map[string]int{}, Provision: map[string]int{}, Maintenance: map[string]int{}, Faults: []troubled{}, Quarantine: []troubled{}}
	s.FirmwareNodes = []troubled{}
	classes := map[[2]string]*class{}
	drivers := r.s.cfg.Hardware.Drivers()
	var oldest *node.Node
	r.s.cfg.Store.Nodes(nil, func(n *node.Node) bool {
		s.count(n)
		if n.Intent != nil {
			if s.Operations++; oldest == nil || n.Intent.Since.Before(oldest.Intent.Since) {
				oldest = n
			}
		}
		vendor, _ := n.Properties["vendor"].(string)
		key := [2]string{n.Driver, strings.ToLower(strings.TrimSpace(vendor))}
		if classes[key] == nil && len(classes) >= summaryClasses {
			key = [2]string{otherClass, ""}
		}
		if classes[key] == nil {
			classes[key] = &class{Driver: key[0], Vendor: key[1], Power: map[string]int{}, Suites: map[string]int{}}
		}
		classes[key].count(n, drivers.Endpoint(n))
		return true
	})
	if oldest != nil {
		h := heldBy(oldest)
		s.Oldest = &h
	}
	s.Classes = slices.SortedFunc(maps.Values(classes), func(a, b *class) int {
		return cmp.Or(cmp.Compare(a.Driver, b.Driver), cmp.Compare(a.Vendor, b.Vendor))
	})
	return r.document(s)
}

func (s *summary) count(n *node.Node) {
	s.Nodes++
	s.Power[powerWord(n)]++
	s.Provision[string(n.ProvisionState)]++
	if n.Maintenance {
		s.Maintenance[cmp.Or(n.Fault, "none")]++
		if n.Fault != "" && len(s.Faults) < summaryNames {
			s.Faults = append(s.Faults, troubled{n.UUID, n.Name, n.Fault})
		}
	}
	if n.Quarantined != "" {
		if s.Quarantined++; len(s.Quarantine) < summaryNames {
			s.Quarantine = append(s.Quarantine, troubled{n.UUID, n.Name, n.Quarantined})
		}
	}
	if work, found := obstacle.FirmwareWork(n); found && work.MayBeWriting() {
		s.FirmwareWork++
		if len(s.FirmwareNodes) < summaryNames {
			s.FirmwareNodes = append(s.FirmwareNodes, troubled{n.UUID, n.Name, string(work.Kind)})
		}
	}
}

// count adds a node; at is its BMC address, "" = none.
func (c *class) count(n *node.Node, at string) {
	c.Nodes++
	c.Power[powerWord(n)]++
	if n.LoginFails() {
		c.Refused++
	}
	well := false
	switch {
	case n.Fault == node.FaultPower:
		c.GivenUp++
	case n.SyncFails > 0:
		c.Failing++
	default:
		well = !n.Maintenance && n.LastError == ""
	}
	if at == "" {
		return
	}
	suite := ""
	if v, ok := n.DriverInfo["ipmi_cipher_suite"]; ok {
		b, err := json.Marshal(v)
		if err == nil {
			suite = strings.Trim(string(b), `" `)
		}
	}
	if len(c.Suites) < summaryClasses || c.Suites[suite] > 0 {
		c.Suites[suite]++
	}
	if c.Sample == nil || well && !c.well {
		c.Sample, c.well = &troubled{n.UUID, n.Name, at}, well
	}
}

func powerWord(n *node.Node) string { return cmp.Or(string(n.ShownPower()), "unknown") }
