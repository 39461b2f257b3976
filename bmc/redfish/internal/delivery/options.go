// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package delivery

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"ferrite/bmc/redfish/resource"
)

type object = resource.Object

const (
	maxOptions = 4 << 10 // bytes of targets and parameters, which each step of the node's record holds
	applyTime  = "@Redfish.OperationApplyTime"
)

// oemPart matches the parameters that are parts of their own in a multipart push, such as AMI's OemParameters.
var oemPart = regexp.MustCompile(`^Oem[A-Za-z0-9]+$`)

// reserved says why users cannot set a parameter.
var reserved = map[string]string{
	"ImageURI":         "use url",
	"TransferProtocol": "it follows from url",
	"Targets":          "use targets",
	"Password":         "it would be stored as plain text; put the login into url",
	"Stage":            "Ferrite does not activate staged images",
}

// Options are what a user adds to the request.
type Options struct {
	Targets    []string // nil = Ferrite chooses; empty = the BMC does
	Parameters object   // merged into the defaults, where null removes one
}

// ParseOptions reads the keys targets and parameters of an image. An error continues a sentence that begins with the image's name.
func ParseOptions(entry object) (o Options, _ error) {
	text, _ := json.Marshal(object{"Targets": entry["targets"], "Parameters": entry["parameters"]}) // it came from JSON
	if len(text) > maxOptions {
		return o, fmt.Errorf("has %d bytes of targets and parameters: wanted at most %d", len(text), maxOptions)
	}
	if json.Unmarshal(text, &o) != nil {
		return o, errors.New("needs a list of paths as targets, and an object as parameters")
	}
	for _, target := range o.Targets {
		if !strings.HasPrefix(target, "/") {
			return o, fmt.Errorf("has the target %.100q: wanted a path like /redfish/v1/Managers/1", target)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(o.Parameters)) {
		if why := reserved[name]; why != "" {
			return o, fmt.Errorf("cannot have the parameter %s: %s", name, why)
		}
	}
	if at := o.Parameters[applyTime]; at != nil && at != "Immediate" && at != "OnReset" {
		return o, fmt.Errorf("has %s %.40q: wanted Immediate or OnReset", applyTime, fmt.Sprint(at))
	}
	return o, nil
}

// AddTo adds the options to the arguments of a step.
func (o Options) AddTo(args resource.Object) resource.Object {
	if o.Targets != nil {
		targets := make([]any, len(o.Targets))
		for i, target := range o.Targets {
			targets[i] = target
		}
		args["targets"] = targets
	}
	if len(o.Parameters) > 0 {
		args["parameters"] = map[string]any(o.Parameters)
	}
	return args
}

func (o Options) hasParts() bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(o.Parameters)), oemPart.MatchString)
}

// merged returns base with changes, as a JSON merge patch has it (RFC 7396).
func merged(base, changes map[string]any) map[string]any {
	out := map[string]any{}
	maps.Copy(out, base)
	for name, value := range changes {
		switch value := value.(type) {
		case nil:
			delete(out, name)
		case map[string]any:
			inner, _ := out[name].(map[string]any)
			out[name] = merged(inner, value)
		default:
			out[name] = value
		}
	}
	return out
}
