// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ops

import (
	"cmp"
	"context"
	"crypto/rand"
	"net/http"
	"strings"
	"time"

	"ferrite/deploy/instance"
	"ferrite/httpapi/internal/ops/quota"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/policy"
	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// Installation is a checked request for one node.
type Installation struct {
	Node string // its UUID
	instance.Request
}

// deployQueueWait bounds a deployment's wait for its turn. A client that has given up must not have a disk overwritten much later.
const deployQueueWait = 20 * time.Second

// deployTries is how often a plan is made while others keep changing its node.
const deployTries = 5

// ParseInstallation reads and checks a deployment or a rebuild. several says that it is for a job.
func ParseInstallation(value any, rebuild, several bool) (instance.Request, error) {
	q := instance.Request{Rebuild: rebuild}
	if args, ok := value.(map[string]any); ok && args["configdrive"] != nil { // it is too large for further copies
		q.Configdrive = args["configdrive"]
		value = node.Without(args, "configdrive")
	}

	if err := param.DecodeKnown("deployment", wire.AppendValue(nil, value), &q); err != nil {
		return q, err
	}
	if err := q.Check(several); err != nil {
		return q, invalid("Cannot %s: %s.", node.VerbEvent(q.Verb()), err)
	}
	return q, nil
}

// Install deploys a node that is available or whose deployment has failed, or rebuilds one that has an instance.
// The requests for one node take turns, so that each is judged by what the one before has made of it.
func (c Caller) Install(ctx context.Context, q Installation) (instance.Answer, error) {
	c.Meta.Minor = wire.MaxMinor // P6
	if q.DryRun {
		c.Meta.DryRun, c.Meta.Waits = true, true
		c.Tell("dry_run", true)
	}

	if !c.Meta.DryRun {
		c.Leave()
		leave, hasTurn := c.installations.Claim(q.Node, min(deployQueueWait, c.CommandWait))
		defer leave()
		if !hasTurn {
			return instance.Answer{}, errcode.Mark(errcode.Busy,
				refuse(node.PreconditionFailed, "Another request to deploy node %s is still being checked. Try again.", q.Node))
		}
	}

	for try := 1; ; try++ {
		attempt := &attempt{Origin: c.Origin}
		answer, err := c.from(attempt).installOnce(ctx, q)
		overtaken := kindOf(err) == node.Stale || kindOf(err) == node.PreconditionFailed
		if !overtaken || c.Meta.If.UUID != "" || try == deployTries {
			c.Tell(attempt.told...)
			return answer, err
		}
	}
}

// attempt holds back what one try has for the audit line, which names its action once.
type attempt struct {
	Origin
	told []any
}

func (a *attempt) Tell(args ...any) { a.told = append(a.told, args...) }

func (c Caller) from(o Origin) Caller {
	c.Origin = o
	return c
}

// installOnce plans the request for the node as it is now, and sends the message, which holds for that version only.
func (c Caller) installOnce(ctx context.Context, q Installation) (instance.Answer, error) {
	n, err := c.nodeToProvision(q.Node)
	if err != nil {
		return instance.Answer{}, err
	}
	answer, m, err := c.PlanInstallation(ctx, n, q.Request)
	if err != nil || answer.Unchanged {
		return answer, err
	}

	asked := m.Changed(n)
	if err := c.guardInstallation(n, asked, m); err != nil {
		return answer, err
	}
	if m.Installer != nil {
		m.Installer.Secret = rand.Text()
	}

	release, err := c.Reserve(n, func() int { return quota.Growth(n, asked) })
	if err != nil {
		return answer, err
	}
	defer release()

	m.RequestDigests = q.Digests(n)
	m.FailFlow = c.failsFlows() && !q.Rebuild // a refused rebuild leaves its node active
	c.Meta.If = VersionOf(n)
	if c.ReceiptFor != nil {
		c.Meta.Receipt = c.ReceiptFor(n.UUID, answer)
	}
	if m.Changes != nil {
		c.Tell("fields", strings.Join(m.Changes.Changed, ","))
	}
	return answer, c.Provision(ctx, n, m)
}

// guardInstallation checks the URLs and the installer of a message, before anything is fetched. asked is n with its changes.
func (c Caller) guardInstallation(n, asked *node.Node, m node.SetProvision) error {
	i := m.Installer
	if err := cmp.Or(c.GuardNodeURLs(n, asked), c.GuardProvisionURLs(asked, m, false)); err != nil || i == nil {
		return err
	}

	flows := c.Hardware.Plan(asked, node.SetProvision{Verb: m.Verb, Installer: i})
	return cmp.Or(c.guardArgument("the installer", []any{i.Kernel, i.Initrd, i.ISO}), flows.Refusal())
}

// nodeToProvision reads a node anew, and checks that the caller may send it a provision request.
func (c Caller) nodeToProvision(uuid string) (*node.Node, error) {
	if err := c.refresh(); err != nil {
		return nil, err
	}

	n, found := c.Store.Node(uuid)
	if !found || c.Require(policy.Must("node:get"), TargetOf(n)) != nil {
		return nil, refuse(node.NotFound, "Node %s could not be found.", uuid)
	}
	return n, cmp.Or(
		c.Require(policy.Must("node:set_provision_state"), TargetOf(n)),
		c.RequireCall(http.MethodPut, n.UUID, n.Name, "/states/provision"),
		c.Members.Served(n),
		c.Meta.If.Check("deploy", n.Outer),
	)
}
