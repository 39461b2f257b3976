// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"slices"

	"ferrite/node"
)

// interfacesOf returns the kinds of interface that a request works through, which must be enabled. Records stay editable: a node whose
// hardware type is disabled can be changed, set to maintenance, given another driver and deleted.
func interfacesOf(n *node.Node, m node.Msg) (kinds []string, works bool) {
	var verb string
	switch m := m.(type) {
	case node.SetRaidConfig:
		return []string{"raid"}, true
	case node.RunChildStep:
		return []string{"power", m.Step.Interface}, true
	case node.SetProvision:
		verb = opens(n.ProvisionState, m.Event())
		return append(interfacesOfSteps(m), operations[verb].through...), true
	case node.CallVendor:
		verb = m.Method
	case node.ChangeVIF:
		verb = m.Verb
	default:
		verb = verbOfRequest[m.MsgName()]
		return operations[verb].through, verb != ""
	}
	return operations[verb].through, true
}

// interfacesOfSteps returns the kinds of interface of the steps that a request names for the node itself. Without this check the flow
// would begin, and leave the node in a failed state.
func interfacesOfSteps(m node.SetProvision) (kinds []string) {
	for _, st := range slices.Concat(m.CleanSteps, m.ServiceSteps) {
		if !st.OnChildren && !m.FailFlow {
			kinds = append(kinds, st.Interface)
		}
	}
	return kinds
}

// verbOfRequest has the requests that always open the same operation, by their names.
var verbOfRequest = map[string]string{
	node.SetPower{}.MsgName():      node.VerbPower,
	node.SetBootDevice{}.MsgName(): node.VerbBoot,
	node.SetBootMode{}.MsgName():   node.VerbBootMode,
	node.SetSecureBoot{}.MsgName(): node.VerbSecureBoot,
	node.Identify{}.MsgName():      node.VerbIdentify,
	node.ClearEvents{}.MsgName():   node.VerbClearLog,
	node.InjectNMI{}.MsgName():     node.VerbNMI,
	node.SetConsole{}.MsgName():    node.VerbConsole,
	node.SetIndicator{}.MsgName():  node.VerbIndicator,
	node.Passthru{}.MsgName():      node.VerbPassthru,
	node.AttachMedia{}.MsgName():   node.VerbAttachMedia,
	node.DetachMedia{}.MsgName():   node.VerbDetachMedia,

	node.SetBMCPassword{}.MsgName(): node.VerbPassword,
}

// opens is the verb of the operation that an event of the FSM begins, "" = none.
func opens(from node.State, event string) string {
	switch {
	case event == "manage" && from == node.Enroll:
		return node.VerbVerify
	case event == "manage":
		return ""
	case event == "delete":
		return node.VerbTearDown
	case event == "provide":
		return node.VerbClean
	default:
		return event // of the same name
	}
}

// forsaken ends an operation whose owner is gone and that no conductor may resume.
func (s *step) forsaken(why error) (node.Decision, error) {
	i := s.n.Intent
	s.endRestoreNotice(why.Error())
	return s.endedBy("takeover", fmt.Sprintf("operation %q (phase %q) of conductor %s is not continued, and its progress is unknown: %s", i.Verb, i.Phase, i.Owner.Name, why))
}
