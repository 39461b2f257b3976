// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"ferrite/internal/text/jsonvalue"
)

// Offer is what an agent can do, as get_..._steps reported.
type Offer struct {
	Steps    []OfferedStep
	Managers map[string]any // version by hardware manager, of any JSON type; execute_..._step takes it back as ..._version
}

// OfferedStep is one step of an agent, under the wire's names.
type OfferedStep struct {
	Interface       string                  `json:"interface"`
	Step            string                  `json:"step"`
	Priority        int                     `json:"priority"` // 0 = only when asked for
	RebootRequested bool                    `json:"reboot_requested"`
	Abortable       bool                    `json:"abortable"`
	Args            map[string]ArgumentInfo `json:"argsinfo,omitempty"`
}

// ArgumentInfo describes an argument of a step.
type ArgumentInfo struct {
	Description string `json:"description"`
	Required    bool   `json:"required"`
}

// Offer reads the result of get_clean_steps, get_deploy_steps or get_service_steps.
func (c Command) Offer() (Offer, error) {
	if err := c.Err(); err != nil {
		return Offer{}, err
	}
	wrong := func(err error) (Offer, error) {
		return Offer{}, &Error{Kind: Broken, Op: c.Name, Sent: true, Err: err}
	}
	key, ok := strings.CutPrefix(c.Name, "get_")
	var parts map[string]json.RawMessage
	if !ok || jsonvalue.Unmarshal(c.Result, &parts) != nil || parts[key] == nil {
		return wrong(errors.New("wanted a list of steps"))
	}
	var managers map[string][]OfferedStep
	if err := json.Unmarshal(parts[key], &managers); err != nil {
		return wrong(fmt.Errorf("%s: wanted steps by hardware manager", key))
	}
	var o Offer
	if v := parts["hardware_manager_version"]; v != nil && jsonvalue.Unmarshal(v, &o.Managers) != nil {
		return wrong(errors.New("hardware_manager_version: wanted versions by name"))
	}
	for _, m := range slices.Sorted(maps.Keys(managers)) {
		for _, s := range managers[m] {
			if !plain(s.Interface) || !plain(s.Step) {
				return wrong(fmt.Errorf("%s: a step has no proper interface or name", key))
			}
			o.Steps = append(o.Steps, s)
		}
	}
	return o, nil
}
