// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"slices"
	"strings"

	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/resource"
)

// sender hands an image to a BMC.
type sender struct {
	resource.Reader
	system      object
	service     func(name string) (object, error)
	post        func(target string, body any) (engine.Response, error)
	imageURI    func(firmwareImage) (string, error)
	unsupported func(feature string) error
}

// sender returns the sender for the length of the call.
func (m *machine) sender() sender {
	return sender{Reader: m.Reader, system: m.system, service: m.service, post: m.post, imageURI: m.imageURI, unsupported: m.unsupported}
}

// send starts one update and returns the BMC's answer, in which the caller looks for the task. component may be empty.
// An error must describe an unknown outcome (engine.Describe) unless the BMC has certainly not taken the image.
func (s sender) send(image firmwareImage, component string) (none engine.Response, _ error) {
	url, err := s.imageURI(image)
	if err != nil {
		return none, err
	}
	service, err := s.service("UpdateService")
	target := service.Action("UpdateService.SimpleUpdate")
	if target == "" {
		return none, cmp.Or(err, s.unsupported("UpdateService.SimpleUpdate"))
	}
	systems, err := s.service("Systems")
	if err != nil {
		return none, err
	}
	scheme, _, _ := strings.Cut(url, ":")
	body := object{"ImageURI": url, "TransferProtocol": strings.ToUpper(scheme)}
	if len(systems.Links("Members")) > 1 && component != "bmc" && s.takesTargets(service) { // a BMC is no part of a system
		body["Targets"] = []string{s.system.Link()}
	}
	return s.post(target, body)
}

// takesTargets reports whether SimpleUpdate has the parameter Targets, as far as the BMC says.
func (s sender) takesTargets(service object) bool {
	info, _ := s.Optional(resource.Path(service.Text("Actions", "#UpdateService.SimpleUpdate", "@Redfish.ActionInfo"))) // without it, the BMC decides
	parameters := info.Objects("Parameters")
	return parameters == nil || slices.ContainsFunc(parameters, func(p object) bool { return p.Text("Name") == "Targets" })
}
