// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package jobs checks a new job, plans what it would destroy, and carries out its request for one node. Package bulk stores and runs jobs.
//
// Each row of [Verbs] calls the operation of package ops that the handler of the single request calls too (J4).
//
// All goroutines share one [Service]. It reads the local replica, and only Send changes anything. Refusals are *node.Error.
package jobs

import (
	"fmt"
	"log/slog"

	"ferrite/httpapi/internal/auth"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/ops/baselinejob"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/hardware"
	"ferrite/node/inventory/health"
	"ferrite/node/rootdevice"
)

// Service is what jobs need of their conductor. httpapi.Config describes the fields of the same names.
type Service struct {
	Site   *ops.Site
	Auth   *auth.Strategy
	Policy func() *policy.Policy
	Logger *slog.Logger

	Jobs      Store
	Baselines baselinejob.Source
	Problems  interface {
		OpenProblems(*node.Node) []health.Problem
	}

	Children     func(uuid string) []string
	Holders      func(*node.Node, node.Identity) []*node.Node
	DiskUsers    func(*node.Node, *rootdevice.Device) []*node.Node
	LacksRamdisk func() bool

	// TeardownWarnings says whether so many teardowns, some of which erase disks unconfirmed, would meet the hourly limit.
	TeardownWarnings func(all, erased int, who policy.Principal) []string

	updates hardware.PlanMemory
}

// Store reads what is stored of a job; bulk.Jobs implements it and documents the methods.
type Store interface {
	List() []*inventory.Job
	Get(id string) (*inventory.Job, bool)
	Body(id string) (string, bool)
	Results(job *inventory.Job, from, limit int, states ...inventory.ItemState) ([]inventory.JobResult, error)
}

func refuse(k node.Kind, format string, args ...any) error {
	return &node.Error{Op: "request", Kind: k, Text: fmt.Sprintf(format, args...)}
}

func invalid(format string, args ...any) error { return refuse(node.Invalid, format, args...) }
