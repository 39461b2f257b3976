// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"bytes"
	"fmt"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"time"

	"ferrite/internal/sched/ctxtime"
)

// With Config.Systems, the first BMC of each chassis is its controller. It has the sessions and the services, and shows
// the resources of the other sleds with a prefix before their IDs, as OpenBMC's aggregation does.

// SledHangs is the fault of a sled that its controller cannot reach.
const SledHangs Fault = "sled-hangs"

const sledTimeout = 30 * time.Second

var (
	sledCollections = []string{root + "/Systems/", root + "/Managers/", root + "/Chassis/", root + "/TaskService/Tasks/"}
	sledPrefix      = regexp.MustCompile(`/sled(\d+)_`)
)

// slot is the place of a machine in its chassis.
func (b *BMC) slot() int { return b.index % max(b.s.cfg.Systems, 1) }

func (b *BMC) controller() *BMC { return b.s.BMC(b.index - b.slot()) }

// sleds counts the machines of a controller.
func (b *BMC) sleds() int { return min(b.s.cfg.Systems, len(b.s.bmcs)-b.index) }

// prefixed rewrites the paths in a text as the controller shows them.
func (b *BMC) prefixed(text []byte) []byte {
	if b.slot() == 0 {
		return text
	}
	for _, path := range sledCollections {
		if b.s.cfg.OneManager && path == root+"/Managers/" {
			continue
		}
		text = bytes.ReplaceAll(text, []byte(path), fmt.Appendf(nil, "%ssled%d_", path, b.slot()))
	}
	return text
}

// forward returns the sled that a request is for, and takes the prefix out of its path. nil = the sled hangs.
func (b *BMC) forward(r *http.Request) *BMC {
	if b.s.cfg.Systems < 2 {
		return b
	}

	sled := b
	if found := sledPrefix.FindStringSubmatch(r.URL.Path); found != nil {
		if slot, _ := strconv.Atoi(found[1]); slot < b.sleds() {
			sled = b.s.BMC(b.index + slot)
			r.URL.Path = strings.Replace(r.URL.Path, found[0], "/", 1)
		}
	}

	sled.mu.Lock()
	hangs := sled.fault == SledHangs && strings.HasPrefix(r.URL.Path, sled.system)
	sled.mu.Unlock()
	if hangs {
		ctxtime.Sleep(r.Context(), b.s.hurried(sledTimeout))
		return nil
	}
	return sled
}

// otherSystems lists the systems of a controller's further sleds.
func (b *BMC) otherSystems() (paths []string) {
	for slot := 1; slot < b.sleds(); slot++ {
		paths = append(paths, b.s.BMC(b.index+slot).SystemPath())
	}
	return paths
}
