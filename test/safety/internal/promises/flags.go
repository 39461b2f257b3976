// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package promises

import (
	"errors"
	"fmt"
	"slices"

	"ferrite/node"
)

// This file states what flags and doubt promise in the words of requests and effects, so that it does not repeat the gate's table.

// checkFlags wants a node's flags to keep what Ironic's API says of them.
func checkFlags(s *Step) error {
	old, n := s.Old, s.Node
	request, _ := s.Msg.(node.SetProvision)
	sign, _ := s.Msg.(node.InstallerSign)
	removes := s.Delete || request.Verb == "deleted" || request.Verb == "rebuild"
	provisions := slices.Contains([]string{"active", "rebuild", "rescue"}, request.Verb)
	works := slices.Contains([]string{"provide", "clean", "service", "deleted", "unhold"}, request.Verb)
	servesInstaller := sign.Stage == node.InstallAsked && s.Reply == nil
	_, switches := s.Msg.(node.SetPower)
	unaccepted := old.OtherMachine() != nil
	stopped := unaccepted && !s.AtNewAddress
	switch {
	case stopped && (provisions || works || switches):
		return errors.New("I3: work begins while another machine answers")
	case unaccepted && request.Deploys() && old.ProvisionState != node.DeployFailed: // a retry may have only a boot left
		return errors.New("I4: a deployment begins on a machine that was not accepted")
	case old.Protected && removes:
		return errors.New("protected: the node loses its instance")
	case old.Maintenance && (provisions || servesInstaller):
		return errors.New("maintenance: the machine is provisioned")
	case old.Suspect && (provisions || works):
		return errors.New("L6: work begins on a machine that may be in use")
	case old.Retired && request.Verb == "provide":
		return errors.New("retired: the node is on its way back into service")
	}
	for _, e := range s.Effects {
		bySync := n.Intent != nil && n.Intent.Sync && e.Kind == node.DrivePower
		beganWithFlag := n.Intent != nil && n.Intent.StaysOn
		switch {
		case n.DisablePowerOff && beganWithFlag && e.Act.Final() == node.PowerOff:
			return errors.New("disable_power_off: the machine is switched off")
		case bySync && n.DisablePowerOff:
			return errors.New("disable_power_off: the power sync switches the machine")
		case bySync && s.Env.Facts.Shared != "":
			return errors.New("S15: the power sync switches a machine that another node has too")
		case bySync && unaccepted && s.Old.Intent == nil && e.Act.Final() == node.PowerOff:
			return errors.New("I4: the power sync switches off a machine that was not accepted")
		case bySync && n.AwaitsAdoption():
			return errors.New("F2: the power sync switches a machine that was enrolled as in use")
		}
	}
	return nil
}

// harms reports whether an effect would hurt a tenant that the record does not know.
func harms(e node.Effect) bool {
	switch e.Kind {
	case node.DrivePower:
		return e.Act != "" && e.Act != node.PowerOn
	case node.SetBoot:
		return e.Device != "disk"
	case node.RunStep:
		stopsChildren := e.Step.OnChildren && e.Step.Step != "power_on"
		return e.Step.Agent || stopsChildren || e.Step.Step == "tear_down_agent"
	default:
		return false
	}
}

// checkDoubt wants doubt to hold all harm but that of a plain request, which rests on no record.
func checkDoubt(s *Step) error {
	i := s.Node.Intent
	if !s.Env.Facts.Trust.Doubt || i == nil {
		return nil
	}
	for _, e := range s.Effects {
		askedOff := i.IsPowerAction() && !i.Sync && !i.Target.IsReboot() && !e.Again
		begunBefore := s.Old.Intent != nil && s.Old.Intent.ID == i.ID && i.IsPowerAction() && !e.Again
		resets := e.Kind == node.SendNMI || e.Kind == node.ResetBMC
		excused := askedOff || begunBefore || i.Verb == node.VerbBoot
		if (harms(e) || resets) && !excused {
			return fmt.Errorf("L6: doubt does not hold phase %q of %q", e.Phase, i.Verb)
		}
	}
	return nil
}
