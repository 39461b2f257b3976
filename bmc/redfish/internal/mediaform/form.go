// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package mediaform

import (
	"maps"
	"slices"
	"strings"

	"ferrite/bmc/redfish/resource"
)

type object = resource.Object

// Protocol is the property that names the protocol of an image's URL.
const Protocol = "TransferProtocolType"

const (
	image          = "Image"
	inserted       = "Inserted"
	writeProtected = "WriteProtected"
	method         = "TransferMethod"
	userName       = "UserName"
)

// Form is the body of a request, with the changes that are still untried.
type Form struct {
	Body object

	addable   map[string]object // by the name that a refusal has
	droppable []string
}

// Medium is what goes into a slot.
type Medium struct {
	URL      string
	Type     string // like "CD"
	Protocol string // "" = the BMC decides
	Login    object // nil = none
}

// Insert returns the first form of an insertion. An action starts with little, because BMCs refuse what they do not know.
func Insert(m Medium, byPatch bool) *Form {
	f := &Form{Body: object{image: m.URL}, addable: map[string]object{
		Protocol:       {Protocol: protocolOf(m.URL)},          // sushy
		method:         {method: "Stream"},                     // sushy
		userName:       {userName: "none", "Password": "none"}, // sushy
		inserted:       {inserted: true},                       // Lenovo: bmclib, redfishwrapper/virtual_media.go
		writeProtected: {writeProtected: true},                 // likewise
		"MediaType":    {"MediaType": m.Type},                  // OpenBMC: gofish, pull request 290
	}}

	if m.Login != nil {
		maps.Copy(f.Body, m.Login)
		delete(f.addable, userName)
	}
	if m.Protocol != "" {
		f.offer(Protocol, m.Protocol)
	}
	if byPatch {
		f.offer(inserted, true)
		f.offer(writeProtected, true)
	}
	return f
}

// Eject returns the first form of the PATCH that empties a slot.
func Eject() *Form {
	f := &Form{Body: object{image: nil}}
	f.offer(inserted, false)
	return f
}

func protocolOf(url string) string {
	scheme, _, _ := strings.Cut(strings.ToUpper(url), ":")
	if scheme == "SMB" { // bmclib, lenovo/virtual_media.go
		return "CIFS"
	}
	return scheme
}

// offer sends a property until the BMC refuses it.
func (f *Form) offer(name string, value any) {
	f.Body[name] = value
	f.droppable = append(f.droppable, name)
	delete(f.addable, name)
}

// Adapt changes the form after a definite refusal, and reports whether there is a new one to try.
func (f *Form) Adapt(err error) bool {
	refusal, definite := resource.Refused(err)
	if !definite || resource.Absent(err) {
		return false
	}

	changed := false
	for _, name := range slices.Concat(f.droppable, slices.Collect(maps.Keys(f.addable))) {
		if isAbout(refusal, name) {
			changed = f.drop(name) || f.add(name)
		}
	}

	switch {
	case changed:
		return true
	case refusal.Names("ResourceAtUriInUnknownFormat"):
		return f.respellShare()
	case refusal.Names("PropertyUnknown"): // pyghmi, redfish/command.py
		return f.drop(writeProtected) || f.drop(inserted)
	case refusal.Names(image, "CouldNotEstablishConnection", "ResourceMissingAtURI"): // no other form would help
		return false
	default: // bmclib, lenovo/virtual_media.go
		return f.drop(writeProtected)
	}
}

// isAbout reports whether a refusal names a property. "Inserted" is also a plain word, as in "a medium is already inserted".
func isAbout(refusal resource.Refusal, property string) bool {
	isPlainWord := property == inserted && refusal.Names("already", "NoOperation")
	return refusal.Names(property) && !isPlainWord
}

// Complete adds the means of transfer that a server error has asked for. It is for a request that is repeated anyway.
func (f *Form) Complete(err error) {
	for _, name := range []string{Protocol, method, userName} {
		if resource.Mentions(err, name) {
			f.add(name)
		}
	}
}

func (f *Form) add(name string) bool {
	properties, untried := f.addable[name]
	maps.Copy(f.Body, properties)
	delete(f.addable, name)
	return untried
}

func (f *Form) drop(name string) bool {
	i := slices.Index(f.droppable, name)
	if i < 0 {
		return false
	}

	f.droppable = slices.Delete(f.droppable, i, i+1)
	delete(f.Body, name)
	return true
}

// respellShare uses the only name that OpenBMC has for CIFS (bmcweb, virtual_media.hpp).
func (f *Form) respellShare() bool {
	rest, isShare := strings.CutPrefix(f.Body.Text(image), "cifs://")
	if isShare {
		f.Body[image] = "smb://" + rest
	}
	return isShare
}
