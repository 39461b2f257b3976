// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package timeline

// This file has the events of H7. They happen to unattended machines, whose technician announces, corrects and accepts nothing.

// Repair is an ordinary repair, which puts nobody's machine or data at risk.
type Repair string

// The repairs.
const (
	NewBoard     Repair = "new board"
	DeadBoard    Repair = "new board after a dead BMC"
	NewGUID      Repair = "new GUID"
	NewSerial    Repair = "new serial number"
	NewRootDisk  Repair = "new root disk"
	NewDataDisk  Repair = "new data disk"
	LostRootDisk Repair = "pulled root disk"
	LostDataDisk Repair = "pulled data disk"
)

// Repairs lists them all.
var Repairs = []Repair{NewBoard, DeadBoard, NewGUID, NewSerial, NewRootDisk, NewDataDisk, LostRootDisk, LostDataDisk}

// Source implements Event.
func (Repair) Source() string   { return "repair" }
func (r Repair) String() string { return string(r) }

// PullsDisk reports whether the machine has a disk less afterwards.
func (r Repair) PullsDisk() bool { return r == LostRootDisk || r == LostDataDisk }

// Order is work that a client of Ironic's API wants to get done.
type Order string

// The orders.
const (
	Deploy   Order = "deploy"
	Undeploy Order = "undeploy"
	Rebuild  Order = "rebuild"
	Reboot   Order = "reboot"
	Inspect  Order = "inspect"
)

// Orders returns those that a client may give after the repair.
func (r Repair) Orders(deployed bool) []Order {
	switch {
	case !deployed:
		return []Order{Deploy, Deploy, Inspect}
	case r == LostRootDisk: // a rebuild would find only the tenant's data
		return []Order{Undeploy}
	case r == NewRootDisk, r == NewDataDisk:
		return []Order{Rebuild, Rebuild, Undeploy}
	default:
		return []Order{Rebuild, Reboot, Undeploy}
	}
}

// Worked says how an order has ended.
type Worked struct {
	Order   Order
	Failure string // why its client has given up; "" = Ferrite has reported success
	Doubted bool   // Ferrite has asked for an operator, because it doubts its records
	Rewound bool   // the records have gone back in time since an operator put the node in order
}

// Source implements Event.
func (Worked) Source() string { return "client" }

func (w Worked) String() string {
	if w.Failure != "" {
		return "gives up its order to " + string(w.Order) + ": " + w.Failure
	}
	return "has completed its order to " + string(w.Order)
}
