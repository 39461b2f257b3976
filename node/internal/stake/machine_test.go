// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package stake

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/node"
)

var twoProtocols = node.Drivers{
	"ipmi":    {Kinds: []string{"power"}, Reach: node.Reach{Address: "ipmi"}},
	"redfish": {Kinds: []string{"power"}, Reach: node.Reach{Address: "redfish"}},
}

const ownPort, otherPort = "00:11:22:00:00:01", "00:11:22:00:00:02"

// board returns an identity; 0 = it has no GUID.
func board(guid byte, serial string) node.Identity {
	return node.Identity{GUID: node.GUID{15: guid}, Serial: serial}
}

// trait changes a node of a test.
type trait func(*node.Node)

// nodeAt returns a free node whose BMC has the address 10.0.0.HOST.
func nodeAt(host string, known node.Identity, traits ...trait) *node.Node {
	n := &node.Node{
		UUID: "n" + host + known.Serial, ProvisionState: node.Available, Interfaces: map[string]string{"power": "ipmi"},
		DriverInfo: map[string]any{"ipmi": "10.0.0." + host, "redfish": "10.0.0." + host},
		Machine:    &node.KnownMachine{Identity: known, Source: "ipmi"},
	}
	for _, apply := range traits {
		apply(n)
	}
	return n
}

func isActive(n *node.Node)  { n.ProvisionState = node.Active }
func isRetired(n *node.Node) { n.Retired = true }
func isNew(n *node.Node)     { n.Machine, n.ProvisionState = nil, node.Verifying }
func enrolled(n *node.Node)  { n.ProvisionState = node.Enroll }
func deadBMC(n *node.Node)   { n.Maintenance, n.Fault, n.SyncFails = true, node.FaultPower, 4 }
func foundOff(n *node.Node)  { n.PowerState = node.PowerOff }
func restless(n *node.Node)  { n.Machine.Restless = true }
func announced(n *node.Node) { n.Machine.Repaired = true }
func byRedfish(n *node.Node) { n.Interfaces["power"], n.Machine.Source = "redfish", "redfish" }
func updating(n *node.Node) {
	n.Intent = &node.Intent{Steps: []node.StepSpec{{Interface: "firmware", Step: "flash_image", Kept: true}}}
	n.Guard.Record(node.BMCTask{Step: "firmware.flash_image", Seen: true})
}

func ofProject(name string) trait { return func(n *node.Node) { n.PlacedOwner = name } }

func finding(other node.Identity) trait {
	return func(n *node.Node) { n.Machine.Other = &node.OtherMachine{Identity: other, Taken: true} }
}

func withDisk(serial string) trait { return func(n *node.Node) { n.Machine.Disks = oneDisk(serial) } }

func refusedAgent(n *node.Node) { n.Machine.Stray = &node.StrayAgent{} }

func startingAgent(n *node.Node) {
	n.ProvisionState = node.Deploying
	n.Intent = &node.Intent{Verb: node.VerbDeploy, Agent: true, Steps: []node.StepSpec{{Interface: "deploy", Step: "deploy"}}}
	for n.Intent.Switches() != node.PowerOn && len(n.Intent.Remaining()) > 0 {
		n.Intent.Part++
	}
}

func stoppedAt(holder *node.Node) trait {
	return func(n *node.Node) {
		n.Machine.Other = &node.OtherMachine{Identity: holder.Machine.Identity, Taken: true, Holder: holder.UUID}
	}
}

func movedFrom(host string) trait {
	return func(n *node.Node) { n.Machine.Readdressed, n.Machine.Left = true, "10.0.0."+host+" " }
}

func formerly(was node.Identity, standing node.Standing) trait {
	return func(n *node.Node) { n.Machine.Former, n.Machine.Standing = &was, standing }
}

func TestWhoseMachineABMCHas(t *testing.T) { // I5
	none, a, b, spare := board(0, ""), board(1, "A"), board(2, "B"), board(9, "X")
	on, off := node.Signs{Power: node.PowerOn}, node.Signs{Power: node.PowerOff}
	withPort := node.Signs{Power: node.PowerOn, Cards: []string{ownPort}}
	own := func(traits ...trait) *node.Node { return nodeAt("1", a, traits...) }
	other := func(traits ...trait) []*node.Node { return []*node.Node{nodeAt("2", b, traits...)} }
	nodes := func(all ...*node.Node) []*node.Node { return all }
	newDriver := func(from string) *node.Node { return nodeAt("1", none, byRedfish, formerly(a, ""), movedFrom(from)) }
	sleds := nodes(nodeAt("2", board(2, "A"), isActive), nodeAt("3", board(3, "A")), nodeAt("4", board(4, "A")))
	gaveSpareUp := other(isActive, formerly(spare, node.BoardUnproven))
	bladeMate := other(formerly(board(0, "A"), node.BoardUnproven))
	oneGUID := nodes(nodeAt("2", board(1, "B"), isActive), nodeAt("3", board(1, "C")))
	relabelledTwin := nodes(nodeAt("1", board(1, "X"), formerly(a, ""), withDisk("NEW")))
	offWithPort := node.Signs{Power: node.PowerOff, Cards: []string{ownPort}}
	hadOwnValues := func(standing node.Standing, traits ...trait) []*node.Node {
		return append(other(append(traits, formerly(a, standing))...), nodeAt("3", board(3, "C"), formerly(a, standing)))
	}

	for name, c := range map[string]struct {
		n       *node.Node
		seen    node.Identity
		signs   node.Signs
		holders []*node.Node
		want    Row
	}{
		"nothing has changed":            {own(), a, on, nil, Own},
		"a BMC that is starting":         {own(), none, on, nil, Unconfirmed},
		"an update gives all one serial": {own(), board(1, "B"), on, other(isActive), Own},
		"the same, stopped by 0.5.0":     {own(finding(board(1, "B"))), board(1, "B"), on, other(isActive), Own},
		"an update gives all one GUID":   {own(), board(2, "A"), on, other(isActive), Own},
		"the same, at a new address":     {own(movedFrom("7")), board(2, "A"), on, other(isActive), Own},
		"the old values are restored":    {nodeAt("1", spare, formerly(a, "")), a, on, nil, Own},
		"its agent has shown it first":   {own(func(n *node.Node) { n.Machine.Agent = &node.AgentIdentity{Serial: "X"} }), spare, on, nil, Own},
		"a renumbered BMC":               {own(movedFrom("7")), a, on, nil, Own},
		"a project copies the values":    {own(), a, on, nodes(nodeAt("2", a, isActive, ofProject("red"))), Own},

		"exchanged addresses":               {own(), b, off, other(), Taken},
		"exchanged in maintenance":          {own(isActive, announced), b, on, other(), Taken},
		"exchanged after a power failure":   {own(deadBMC), b, off, other(isActive, deadBMC), Taken},
		"exchanged between projects":        {own(ofProject("blue")), b, off, other(ofProject("red")), Taken},
		"exchanged, with one GUID":          {own(), board(1, "B"), on, oneGUID, Taken},
		"exchanged, with one serial":        {own(), board(2, "A"), on, sleds, Taken},
		"a restless neighbour's serial":     {own(), board(1, "B"), on, nodes(nodeAt("2", board(0, "B"), restless)), Own},
		"exchanged, with a new serial":      {own(), board(2, "X"), off, other(), Taken},
		"mistyped while all get one serial": {own(movedFrom("7")), board(2, "A"), off, nodes(nodeAt("1", b)), Taken},
		"the same, with a moved card":       {own(movedFrom("7")), board(2, "A"), withPort, nodes(nodeAt("1", b)), Taken},
		"mistyped while all get one GUID":   {own(movedFrom("7")), board(1, "B"), on, nodes(nodeAt("1", b)), Taken},
		"one address, and two machines":     {own(), board(1, "B"), on, nodes(nodeAt("1", board(1, "B"), stoppedAt(own()))), Taken},
		"one address, and other disks":      {own(withDisk("1")), spare, on, nodes(nodeAt("1", spare, formerly(a, ""), withDisk("2"))), Taken},
		"three addresses that rotate":       {own(finding(b)), b, on, append(other(isActive), nodeAt("3", spare, finding(b))), Taken},
		"only a former board's GUID":        {own(formerly(b, "")), board(2, "X"), on, nil, Unknown},
		"the address of another node":       {own(movedFrom("7")), b, off, nodes(nodeAt("1", b)), Taken},
		"a retired machine that runs":       {own(isActive), b, withPort, other(isRetired), Taken},
		"exchanged, with outdated cards":    {own(isRetired), b, withPort, nodes(nodeAt("2", a, isActive, formerly(b, node.BoardProven))), Taken},
		"a former board in another node":    {own(formerly(b, "")), b, on, other(isActive), Taken},

		"new, at a machine in use":            {own(isNew), b, on, other(isActive), Taken},
		"new, by another protocol":            {own(isNew), board(7, "B"), on, other(isActive, byRedfish), Taken},
		"new, at a lost machine":              {own(isNew), b, off, other(finding(spare)), Taken},
		"new, at a machine that was mistaken": {own(isNew), a, on, other(isActive, formerly(a, node.BoardUnproven)), Taken},
		"new, at a project's machine":         {own(isNew), b, on, other(isActive, ofProject("red")), Taken},
		"new, in another project":             {own(isNew, ofProject("blue")), b, on, other(isActive, ofProject("red")), Own},
		"new, equal to a free machine":        {own(isNew), b, on, other(), Own},
		"new, at the same address":            {own(isNew), b, on, nodes(nodeAt("1", b, isActive)), Own},
		"new, at the same host":               {own(isNew), b, on, nodes(nodeAt("1", b, isActive, byRedfish)), Own},
		"new, a child":                        {own(isNew, func(n *node.Node) { n.ParentNode = "n2B" }), b, on, other(isActive), Own},
		"new, in a chassis with one serial":   {own(isNew), board(1, "B"), on, other(isActive), Own},
		"new, in a rack with one GUID":        {own(isNew), board(2, "A"), on, other(isActive), Own},
		"new, after a repair in that rack":    {own(isNew), board(1, "C"), on, other(isActive, formerly(a, node.BoardProven)), Own},
		"the same among projects":             {own(isNew), board(2, "A"), on, append(other(isActive, byRedfish, deadBMC), nodeAt("3", board(2, "C"), ofProject("red"))), Own},
		"the same by another protocol":        {own(isNew), board(2, "A"), on, other(isActive, byRedfish), Own},
		"equal machines in use, from 0.4.0":   {own(isNew, isActive), b, on, other(isActive), Own},
		"the third of three equal machines":   {nodeAt("1", none, finding(b)), b, on, append(other(isActive), nodeAt("3", none, finding(b))), Unconfirmed},

		"a new driver":                  {newDriver("1"), spare, on, nil, Own},
		"a new driver and host":         {newDriver("7"), board(9, "A"), on, nil, Own},
		"a new driver, at a stranger":   {newDriver("7"), spare, on, nil, Unknown},
		"a new driver, at another node": {newDriver("7"), b, off, other(), Taken},

		"a corrected address before manage":  {own(enrolled, movedFrom("7")), spare, on, nil, Repair},
		"a dead board is replaced":           {own(isActive, deadBMC), spare, off, nil, Repair},
		"a board is replaced unannounced":    {own(), spare, off, nil, Repair},
		"it runs, and has the node's port":   {own(), spare, withPort, nil, Repair},
		"it runs, in a tenant's maintenance": {own(isActive, announced), spare, on, nil, Repair},
		"a refurbished board":                {own(), spare, off, other(isActive, formerly(spare, node.BoardUnproven)), Repair},
		"it runs, with this node's port":     {own(), spare, withPort, other(isActive, formerly(spare, node.BoardUnproven)), Repair},
		"first asked just before the boot":   {own(startingAgent, refusedAgent), spare, off, nil, Repair},
		"a free node that only stays off":    {own(announced), b, off, other(deadBMC, foundOff), Taken},
		"a second node has its new serial":   {own(withDisk("OLD")), board(1, "X"), on, relabelledTwin, Own},
		"a second node has it already":       {own(), spare, on, nodes(nodeAt("1", spare, formerly(a, ""))), Repair},
		"a VM with a new system id":          {nodeAt("1", board(1, ""), movedFrom("1")), board(9, ""), off, nil, Repair},
		"our update changes the GUID":        {nodeAt("1", board(1, ""), updating), board(9, ""), on, nil, Repair},
		"a sled gets a new GUID":             {own(), board(9, "A"), withPort, sleds, Repair},

		"it runs, in a free node's maintenance": {own(announced), spare, on, nil, Repair},
		"the same at a new address":             {own(announced, movedFrom("7")), spare, on, nil, Repair},
		"it is off at a new address":            {own(movedFrom("7")), spare, off, nil, Repair},
		"it has the port at a new address":      {own(movedFrom("7")), spare, withPort, nil, Repair},
		"a refurbished board in maintenance":    {own(announced), spare, on, gaveSpareUp, Repair},
		"the same without maintenance":          {own(), spare, on, gaveSpareUp, Taken},
		"the second machine of a new blade":     {nodeAt("1", board(0, "A")), board(0, "B"), off, bladeMate, Repair},
		"the first one's GUID at its address":   {own(), b, off, bladeMate, Taken},

		"the board of a retired node":      {own(announced), b, off, other(isRetired), Repair},
		"the board of a free, dead node":   {own(announced), b, off, other(deadBMC), Repair},
		"a donor's board with the port":    {own(), b, offWithPort, other(isRetired), Repair},
		"a retired neighbour":              {own(), b, off, other(isRetired), Taken},
		"a free neighbour after an outage": {own(isActive, deadBMC), b, off, other(deadBMC), Taken},

		"the last of three leaves a default": {own(), spare, on, hadOwnValues(""), Own},
		"a stranger at its mistyped address": {own(movedFrom("9")), spare, on, hadOwnValues(""), Unknown},
		"another node finds that last one":   {nodeAt("4", spare), a, on, append(hadOwnValues(""), own()), Taken},
		"its board has been in two nodes":    {own(), spare, on, hadOwnValues(node.BoardProven), Unknown},
		"or in one, by two protocols":        {own(), spare, on, hadOwnValues("", byRedfish), Unknown},

		"a running stranger":               {own(), spare, on, nil, Unknown},
		"its power is not known":           {own(), spare, node.Signs{}, nil, Unknown},
		"it runs after a BMC's failure":    {own(isActive, deadBMC), spare, on, nil, Unknown},
		"a new address during our update":  {own(updating, movedFrom("7")), spare, withPort, nil, Unknown},
		"a lease passes during our update": {own(updating), spare, off, nil, Unknown},
		"a lease passes during a flow":     {own(func(n *node.Node) { n.Paused = &node.Intent{Waits: node.WaitAgent} }), spare, off, nil, Unknown},
		"a new board just before the boot": {own(startingAgent), spare, off, nil, Unknown},
		"a mistyped address":               {own(movedFrom("7")), spare, on, nil, Unknown},
	} {
		got := Machine(Sighting{
			Identity: c.seen, Signs: c.signs, Node: c.n, Ports: []string{ownPort}, Holders: c.holders, Drivers: twoProtocols,
		})
		assert.Equal(t, c.want, got.Row, name)
		assert.Equal(t, c.want == Taken, got.Holder != nil, name)
	}
}

// oneDisk returns a disk with a serial number; "" = none.
func oneDisk(serial string) node.Disks {
	if serial == "" {
		return ""
	}
	return node.DisksOf([]any{map[string]any{"name": "/dev/sda", "serial": "DISK-" + serial, "size": 1e12}})
}

func TestAnAgentAtAChangedAddressMustShowAPart(t *testing.T) { // I4
	n := nodeAt("1", board(9, "X"), formerly(board(1, "A"), node.BoardUnproven))
	agent := &AgentReport{AgentIdentity: node.AgentIdentity{Serial: "X"}, Disks: oneDisk("x")}
	seen := Sighting{Agent: agent, Signs: node.Signs{Cards: []string{ownPort}}, Node: n, Drivers: twoProtocols}
	assert.Equal(t, Own, Machine(seen).Row, "the node has nothing to compare")

	n.Machine.Left = "10.0.0.7 "
	assert.Equal(t, Unknown, Machine(seen).Row)

	seen.Ports = []string{ownPort}
	assert.Equal(t, Own, Machine(seen).Row)
}

func TestWhoseMachineAnAgentRunsOn(t *testing.T) { // D1
	type report struct{ serial, bmc, disk string }
	a, b := board(1, "A"), board(2, "B")
	own, prod := nodeAt("1", a), nodeAt("2", b, isActive)
	repaired := nodeAt("1", board(9, "X"), formerly(a, node.BoardUnproven))
	accepted := nodeAt("1", board(9, "X"), formerly(a, node.BoardAccepted))
	reported := func(n *node.Node) {
		n.Machine.Agent, n.Machine.Disks = &node.AgentIdentity{Serial: "SYS"}, oneDisk("b")
	}
	tagged := func(n *node.Node) { n.Hardware = &node.Summary{Serial: "TAG"} }
	never, before := report{}, report{"A", "", "a"}

	for name, c := range map[string]struct {
		n       *node.Node
		was, is report
		card    string
		other   *node.Node
		want    Row
	}{
		"nothing has changed":                 {own, before, before, ownPort, prod, Own},
		"the BMC spells the serial otherwise": {own, never, report{"SYS", "", "a"}, ownPort, prod, Unconfirmed},
		"the BMC is behind NAT":               {own, never, report{"A", "192.168.0.9", "a"}, ownPort, prod, Own},
		"both at once":                        {own, never, report{"SYS", "192.168.0.9", "a"}, ownPort, prod, Unconfirmed},
		"serial and BMC both differ":          {own, never, report{"Y", "10.0.0.9", "y"}, ownPort, prod, Unknown},
		"a card has moved into a stranger":    {own, before, report{"Y", "", "y"}, ownPort, prod, Unknown},
		"into a machine in use":               {own, never, report{"B", "", "b"}, ownPort, prod, Taken},
		"which only its agent has named":      {own, never, report{"SYS", "", "b"}, ownPort, nodeAt("2", b, isActive, reported), Taken},
		"or only its nameplate":               {own, never, report{"TAG", "", "b"}, ownPort, nodeAt("2", b, isActive, tagged), Taken},
		"whose node has a mistyped address":   {own, never, report{"B", "", "b"}, ownPort, nodeAt("1", b, isActive, movedFrom("2")), Taken},
		"swapped rows":                        {own, never, report{"B", "", "b"}, ownPort, nodeAt("2", b), Taken},
		"a chassis's serial, and other disks": {own, never, report{"SYS", "", "a"}, ownPort, nodeAt("2", b, isActive, reported), Unconfirmed},
		"a default serial of free machines":   {own, never, report{"SYS", "", ""}, ownPort, nodeAt("2", b, reported), Unconfirmed},
		"an update gives all one serial":      {own, before, report{"B", "", "a"}, ownPort, prod, Repair},
		"a project copies the serial":         {own, before, report{"A", "", "y"}, otherPort, nodeAt("2", a, isActive, ofProject("red")), Own},

		"a new board, and a new volume":     {repaired, before, report{"X", "", "x"}, ownPort, prod, Own},
		"a new board with its own card":     {repaired, before, report{"X", "", "a"}, otherPort, prod, Own},
		"a new board, spelled otherwise":    {repaired, report{"SYS", "", "a"}, report{"Y", "", "x"}, ownPort, prod, Unconfirmed},
		"the board of a retired node":       {repaired, before, report{"X", "", "x"}, ownPort, nodeAt("2", board(9, "X"), isRetired), Own},
		"a stranger was taken for a repair": {repaired, before, report{"X", "10.0.0.1", "x"}, otherPort, prod, Unknown},
		"an operator has accepted it":       {accepted, before, report{"X", "", "x"}, otherPort, prod, Own},
		"which covers no other machine":     {accepted, before, report{"Y", "", "y"}, ownPort, prod, Unknown},
	} {
		agent := &AgentReport{
			AgentIdentity: node.AgentIdentity{Serial: c.is.serial, BMC: c.is.bmc}, Disks: oneDisk(c.is.disk),
			Was: node.AgentIdentity{Serial: c.was.serial, BMC: c.was.bmc}, WasDisks: oneDisk(c.was.disk),
			AtBMC:      func(netip.Addr) []*node.Node { return nil },
			PortHolder: func(string) *node.Node { return nil },
		}
		got := Machine(Sighting{
			Agent: agent, Signs: node.Signs{Cards: []string{c.card}},
			Node: c.n, Ports: []string{ownPort}, Holders: []*node.Node{c.other}, Drivers: twoProtocols,
		})
		assert.Equal(t, c.want, got.Row, name)
	}
}
