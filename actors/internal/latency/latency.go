// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package latency

import (
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/bmc"
	"ferrite/node"
)

// Bounds are the upper bounds of the buckets, in seconds.
var Bounds = [...]float64{0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 60}

// Op is a kind of BMC request.
type Op int

// The requests that are timed.
const (
	Status Op = iota
	On
	Off
	SoftOff
	Reset
	NMI
	Boot
	Other
)

// The results of a request.
const (
	codeOK = iota
	codeFailed
	codeAuth
	codeUnknown
)

// These are the label values of the metric.
var (
	opNames   = [...]string{"power status", "power on", "power off", "soft off", "reset", "nmi", "boot device", "other"}
	codeNames = [...]string{"ok", "failed", "auth", "unknown"}
)

// Times holds the request times of one vendor by operation and result.
type Times [len(opNames)][len(codeNames)]struct {
	buckets [len(Bounds) + 1]atomic.Uint64
	nanos   atomic.Int64
}

// Observe counts a request without a lock or an allocation, because it is on the sweep's hot path (P1).
func (t *Times) Observe(op Op, err error, d time.Duration) {
	code := codeOK
	if e, ok := errors.AsType[*bmc.Error](err); ok && e.Auth {
		code = codeAuth
	} else if ok && e.Unknown {
		code = codeUnknown
	} else if err != nil {
		code = codeFailed
	}
	bucket, _ := slices.BinarySearch(Bounds[:], d.Seconds())
	t[op][code].buckets[bucket].Add(1)
	t[op][code].nanos.Add(int64(d))
}

// Vendor names are user input, so their number and their length in bytes are capped.
const maxVendors, maxVendorName = 24, 32

type vendor struct{ protocol, name string }

// Table holds the Times of all vendors.
type Table struct {
	Skills node.Drivers // names the protocol of a node's power interface

	mu sync.RWMutex // guards by
	by map[vendor]*Times
}

// For returns the Times in which a node's requests are counted.
func (t *Table) For(n *node.Node) *Times {
	name, _ := n.Properties["vendor"].(string)
	if name = strings.ToLower(strings.TrimSpace(name)); name == "" || len(name) > maxVendorName {
		name = "unknown"
	}
	key := vendor{t.Skills.Of(n, "power").Protocol, name}
	t.mu.RLock()
	times := t.by[key]
	t.mu.RUnlock()
	if times != nil {
		return times
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.by == nil {
		t.by = map[vendor]*Times{}
	}
	if t.by[key] == nil && len(t.by) >= maxVendors {
		key.name = "other"
	}
	if t.by[key] == nil {
		t.by[key] = &Times{}
	}
	return t.by[key]
}

// Histogram is one histogram of BMC request times.
type Histogram struct {
	Protocol         string // as in node.Skills
	Vendor, Op, Code string
	Count            uint64
	Sum              float64  // seconds
	Buckets          []uint64 // cumulative, by Bounds
}

// Read returns the histograms that have counted anything.
func (t *Table) Read() (out []Histogram) {
	t.mu.RLock()
	defer t.mu.RUnlock()
	for v, times := range t.by {
		for op := range opNames {
			for code := range codeNames {
				h := &times[op][code]
				x := Histogram{Protocol: v.protocol, Vendor: v.name, Op: opNames[op], Code: codeNames[code], Sum: time.Duration(h.nanos.Load()).Seconds()}
				for i := range Bounds {
					x.Count += h.buckets[i].Load()
					x.Buckets = append(x.Buckets, x.Count)
				}
				if x.Count += h.buckets[len(Bounds)].Load(); x.Count > 0 {
					out = append(out, x)
				}
			}
		}
	}
	return out
}
