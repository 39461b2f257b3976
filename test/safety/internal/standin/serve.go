// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package standin

import (
	"errors"

	"ferrite/node"
	"ferrite/test/safety/internal/model"
)

// This file implements model.Site: the boot server, and the API of agents and installers.

func agentFor(n *node.Node) model.Offer {
	if n.Inspects() {
		return model.Offer{Program: model.Inspector, Node: n.UUID}
	}
	return model.Offer{Program: model.Worker, Node: n.UUID}
}

// Boot implements model.Site. The node that has the machine's card decides.
func (s *Site) Boot(m *model.Machine) model.Offer {
	for _, n := range s.Nodes {
		switch {
		case n.Machine != m || n.Node == nil || n.Spec.Portless:
		case n.OffersInstaller():
			return s.serveInstaller(n)
		case n.BootsAgent():
			s.tell(n, node.BootProgress{Stage: node.BootRamdisk})
			return agentFor(n.Node)
		case n.BootsInstance(), (n.OwnPort || n.CleanUp().Ports) && n.KeptFromDisk():
			return model.Offer{Program: model.Nothing}
		}
	}
	return model.Offer{}
}

func (s *Site) serveInstaller(n *Node) model.Offer {
	in, _ := n.Installation()
	for _, stage := range []node.InstallStage{node.InstallAsked, node.InstallBooted} {
		if !s.sign(n, in.Secret, stage) {
			return model.Offer{Program: model.Nothing}
		}
	}
	s.Reached["installer"]++
	return model.Offer{Program: model.Installer, Node: n.UUID, Secret: in.Secret}
}

func (s *Site) sign(n *Node, secret string, stage node.InstallStage) bool {
	d, err := s.send(n, node.Meta{}, node.InstallerSign{Secret: secret, Stage: stage, From: "192.0.2.100"}, nil)
	return err == nil && d.Reply == nil
}

// Call implements model.Site.
func (s *Site) Call(uuid, secret string, finished bool) bool {
	stage := node.InstallRunning
	if finished {
		stage = node.InstallFinished
	}
	n := s.find(uuid)
	return n != nil && s.sign(n, secret, stage)
}

// Report implements model.Site.
func (s *Site) Report(uuid string) bool {
	n := s.find(uuid)
	if n == nil {
		return true
	}
	refusal, refused := errors.AsType[*node.Error](s.Send(n, node.Meta{}, node.ContinueInspection{}))
	return !refused || refusal.Kind != node.Locked
}

// LookUp implements model.Site.
func (s *Site) LookUp(uuid string) (token string, again bool) {
	n := s.find(uuid)
	if n == nil || !n.ProvisionState.MayLookUp() {
		return "", true
	}
	d, _ := s.send(n, node.Meta{}, node.Lookup{Token: s.newID()}, nil) // a refusal has no reply
	reply, _ := d.Reply.(node.AgentToken)
	if reply.Token == node.Masked {
		return "", false
	}
	return reply.Token, true
}

// Heartbeat implements model.Site.
func (s *Site) Heartbeat(uuid, token string) {
	n := s.find(uuid)
	if n == nil {
		return
	}
	beat := node.Heartbeat{Callback: "https://192.0.2.100:9999", Token: token}
	if news, _ := beat.Check(n.Node, start.Add(s.world.Now())); news {
		s.tell(n, beat)
	}
}
