// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package delivery

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"ferrite/bmc/redfish/internal/quirks"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

const simpleUpdate = "UpdateService.SimpleUpdate"

// BMC is what a BMC shows about its updates.
type BMC struct {
	Service    object   // UpdateService; nil = it has none
	ActionInfo object   // of SimpleUpdate; nil = it has none
	Vendor     []string // words of the names of vendor and product, in lower case
	Software   quirks.Software

	System, Manager string // paths
	OtherSystems    bool
}

// Image is an image for a component.
type Image struct {
	Options
	Component string // "" = not named
	Entry     string // path of the component in the firmware inventory; "" = it has none that the BMC can update
	URL       string // at which the BMC can fetch it; "" = at none
	Cached    bool   // the conductor can have a copy
}

// Request is the request that hands an image over.
type Request struct {
	Way        node.UpdateWays
	Path       string
	Parameters object // the body of SimpleUpdate, or the other parts of a multipart push
	MaxSize    int64  // of an uploaded image; 0 = unknown

	Otherwise     *Request // the SimpleUpdate for an image that the conductor fails to download; nil = there is none
	ShutDownFirst bool     // such BMCs are known to want the machine off when they get it
}

// NeedsEntry reports whether a request that was chosen without Image.Entry may differ with it. Finding the entry can take many requests.
func NeedsEntry(b BMC, component string, r Request) bool {
	usesEntry := r.Way == node.MultipartPush || len(b.allowed("Targets")) > 0
	return node.IsInventoryName(component) || usesEntry && component != ""
}

// Uploads reports whether the request carries the image.
func (r Request) Uploads() bool { return r.Way != node.SimpleUpdate }

// ErrNoWay says that the BMC has no update service, or one without any way.
var ErrNoWay = errors.New("the BMC offers neither SimpleUpdate nor an upload")

// ActionInfoPath returns the path of BMC.ActionInfo.
func ActionInfoPath(service object) string {
	return resource.Path(service.Text("Actions", "#"+simpleUpdate, "@Redfish.ActionInfo"))
}

// Choose returns the request for an image.
func Choose(b BMC, image Image) (Request, error) {
	h := b.habitFor(image.Component)
	r, err := b.choose(image, h)
	r.ShutDownFirst = h.shutDownFirst
	return r, err
}

// choose takes SimpleUpdate, unless an upload can serve the image and SimpleUpdate cannot, or lacks the vendor's options.
func (b BMC) choose(image Image, h habit) (Request, error) {
	upload, noUpload := b.upload(image, h)
	if b.Service.Action(simpleUpdate) == "" || image.URL == "" {
		return upload, noUpload
	}
	fetch, noFetch := b.fetch(image, h)
	scheme := fetch.Parameters.Text("TransferProtocol")
	untargeted, canUpload := !b.takes("Targets", ""), noUpload == nil
	namesNothing := fetch.Parameters["Targets"] == nil && fetch.Parameters[componentParameter] == nil
	lacksTarget := noFetch != nil || image.needsTarget(h) && namesNothing
	keepsSettings := h.parameters["Oem"] != nil && upload.Parameters["Oem"] != nil
	switch {
	case image.hasParts(), len(image.Targets) > 0 && untargeted: // a BMC that ignores targets would update more than was asked
		return upload, noUpload
	case !canUpload:
		return fetch, noFetch
	case lacksTarget && upload.Way == node.MultipartPush, noFetch == nil && !b.takes("TransferProtocol", scheme):
		return upload, nil
	case keepsSettings:
		upload.Otherwise = &fetch
		return upload, nil
	default:
		return fetch, noFetch
	}
}

// Possible is the error of Choose, as far as it follows from the ways that a BMC has offered.
func Possible(ways node.UpdateWays, vendor []string, image Image) error {
	service := object{}
	if ways.Has(node.SimpleUpdate) {
		service["Actions"] = map[string]any{"#" + simpleUpdate: map[string]any{"target": "/"}}
	}
	if ways.Has(node.MultipartPush) {
		service["MultipartHttpPushUri"] = "/"
	}
	if ways.Has(node.HTTPPush) {
		service["HttpPushUri"] = "/"
	}
	image.Targets = nil // only the BMC can judge them
	_, err := Choose(BMC{Service: service, Vendor: vendor}, image)
	return err
}

func (b BMC) upload(image Image, h habit) (r Request, _ error) {
	form, raw := resource.Path(b.Service.Text("MultipartHttpPushUri")), resource.Path(b.Service.Text("HttpPushUri"))
	declined := h.ownPush && raw != ""
	if declined {
		raw = ""
	}
	size, _ := b.Service.Number("MaxImageSizeBytes") // none = 0
	r.MaxSize = int64(size)
	switch {
	case form == "" && declined && b.Service.Action(simpleUpdate) == "":
		return r, fmt.Errorf("%w that Ferrite can use: its HttpPushUri needs a protocol of the vendor", ErrNoWay)
	case form+raw == "" && b.Service.Action(simpleUpdate) == "":
		return r, ErrNoWay
	case form+raw == "":
		return r, errors.New("the BMC takes no upload, and SimpleUpdate cannot carry this request: leave out source upload, targets and parameters")
	case !image.Cached:
		return r, errors.New("the image must be uploaded to this BMC, and the conductor cannot download it: wanted an http, https or file URL")
	case form == "":
		r.Way, r.Path = node.HTTPPush, raw
		return r, b.checkRaw(image)
	}
	r.Way, r.Path, r.Parameters = node.MultipartPush, form, merged(b.supported(h.parameters), image.Parameters)
	if targets := b.targets(image, h); len(targets) > 0 {
		r.Parameters["Targets"] = targets
	}
	return r, nil
}

// supported leaves out an apply time that the BMC is known to refuse.
func (b BMC) supported(defaults map[string]any) map[string]any {
	times := b.Service.Texts("MultipartHttpPushUri@Redfish.OperationApplyTimeSupport", "SupportedValues")
	if len(times) == 0 || slices.Contains(times, resource.Text(defaults[applyTime])) {
		return defaults
	}
	return merged(defaults, map[string]any{applyTime: nil})
}

func (b BMC) targets(image Image, h habit) []string {
	if image.Targets != nil {
		return image.Targets
	}
	targets := b.paths(h.targets, image)
	return targets[:min(len(targets), 1)]
}

// paths returns those of a habit's targets that the machine has.
func (b BMC) paths(targets string, image Image) []string {
	bios := strings.TrimSuffix(b.System, "/") + "/Bios"
	own := strings.NewReplacer(ownEntry, image.Entry, ownManager, b.Manager, ownBIOS, bios, ownSystem, b.System)
	return strings.Fields(own.Replace(targets))
}

// checkRaw checks a push to HttpPushUri. It has no parameters, and its targets are a setting of the BMC that all clients share.
func (b BMC) checkRaw(image Image) error {
	set := b.Service.Texts("HttpPushUriTargets")
	switch {
	case len(image.Parameters) > 0:
		return errors.New("the BMC takes uploads only at HttpPushUri, which has no parameters: leave them out")
	case !slices.Equal(set, image.Targets):
		return fmt.Errorf("the BMC takes uploads only at HttpPushUri, and would apply the image to its HttpPushUriTargets %s: change those on the BMC, or give the same as targets",
			resource.Clip(fmt.Sprintf("%q", set)))
	case b.Service.Bool("HttpPushUriTargetsBusy") && len(set) == 0:
		return errors.New("another client has reserved the BMC's HttpPushUriTargets: try again when its update has ended")
	default:
		return nil
	}
}
