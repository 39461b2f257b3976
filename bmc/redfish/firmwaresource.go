// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"

	"ferrite/bmc/redfish/internal/delivery"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

// FirmwareStore downloads, verifies and serves firmware images.
type FirmwareStore interface {
	// FetchFirmware waits a while for an image and reports whether it is cached. checksum may be empty.
	FetchFirmware(ctx context.Context, url, checksum string) (cached bool, err error)
	// FirmwareURL returns where a BMC reads an image. It works while a step of the node has the arguments url and checksum.
	FirmwareURL(n *node.Node, bmcHost, url, checksum string) (string, error)
	// OpenFirmware opens the verified copy of an image. If the cache lacks it, it waits for the download.
	OpenFirmware(ctx context.Context, url, checksum string) (*os.File, error)
}

// Firmware sources (spec redfish-driver.md section 9, which lacks the last).
const (
	sourceHTTP   = "http"   // the BMC gets the URL as given
	sourceLocal  = "local"  // the conductor serves a copy
	sourceUpload = "upload" // the conductor sends a copy
)

var (
	errDownloading = error(pendingError("the download of the image is still pending"))
	hexChecksum    = regexp.MustCompile(`^(|[0-9a-f]{32}|[0-9a-f]{40}|[0-9a-f]{64}|[0-9a-f]{128})$`)
)

// firmwareImage is one entry of an update step.
type firmwareImage struct {
	url, checksum, source, wait string
	options                     delivery.Options
	shutDownFirst               *bool  // nil = the BMC's habit decides; sender.prepare sets it
	request                     string // see update.Entry; sender.prepare sets it
}

// fetched reports whether the conductor downloads the image.
func (f firmwareImage) fetched() bool { return f.source != sourceHTTP || f.checksum != "" }

func (f firmwareImage) asksShutdown() bool { return f.shutDownFirst != nil && *f.shutDownFirst }

// downloadable reports whether the conductor could.
func (f firmwareImage) downloadable() bool {
	scheme, _, _ := strings.Cut(strings.ToLower(f.url), ":")
	return slices.Contains([]string{"http", "https", "file"}, scheme)
}

func (f firmwareImage) args() object {
	return f.options.AddTo(object{"url": f.url, "checksum": f.checksum, "source": f.source, "wait": f.wait})
}

// readImage checks the form of an entry. source is the default. An error continues a sentence that begins with the entry's name.
func readImage(entry object, source string) (f firmwareImage, err error) {
	f = firmwareImage{
		url: resource.Text(entry["url"]), checksum: strings.ToLower(strings.TrimSpace(resource.Text(entry["checksum"]))),
		source: cmp.Or(resource.Text(entry["source"]), source), wait: resource.Text(entry["wait"]),
	}
	for _, key := range slices.Sorted(maps.Keys(entry)) { // a misspelt checksum would leave the image unverified
		if !slices.Contains(append(strings.Fields(imageArguments), "component", argVersion, argAccepted, node.ShutDownFirstKey), key) {
			return f, fmt.Errorf("has the unknown key %.40q: wanted url, version, also_accept, checksum, source, wait, targets, parameters or shut_down_first", key)
		}
	}
	u, err := url.Parse(f.url)
	file := strings.HasPrefix(f.url, "file:///")
	_, validWait := waitTime(f.wait)
	_, textVersion := entry[argVersion].(string)
	accepted, _ := entry[argAccepted].([]any)
	validAccepted := textVersion && len(accepted) > 0 && !slices.ContainsFunc(accepted, isNoText)
	if first, isBool := entry[node.ShutDownFirstKey].(bool); isBool {
		f.shutDownFirst = &first
	}
	switch {
	case entry[node.ShutDownFirstKey] != nil && f.shutDownFirst == nil:
		return f, errors.New("needs true or false for shut_down_first")
	case f.asksShutdown() && strings.TrimSpace(resource.Text(entry["component"])) == "bmc":
		return f, errors.New("has shut_down_first, but an update of the BMC leaves the machine running: switch it off yourself")
	case entry[argAccepted] != nil && !validAccepted:
		return f, errors.New("has also_accept, which needs a version, and a list of further ones in quotes")
	case entry[argVersion] != nil && !textVersion: // as a number, 2.10 would be 2.1
		return f, errors.New("has a version that is no string: wanted text in quotes")
	case entry[argVersion] != nil && entry["component"] == nil:
		return f, errors.New("has a version but no component, so it cannot be verified: use the step firmware.update")
	case err != nil || !file && !isURL(f.url):
		return f, errors.New("needs a url like http://host/image.bin or file:///folder/image.bin")
	case f.source == "swift" || u.Scheme == "swift":
		return f, errors.New(`has source "swift", and Ferrite does not call Swift: use source http or local with an http URL, such as a temporary URL`)
	case !slices.Contains([]string{sourceHTTP, sourceLocal, sourceUpload}, f.source):
		return f, fmt.Errorf("has source %.100q: wanted http, local or upload", f.source)
	case !validWait:
		return f, fmt.Errorf("has wait %.100q: wanted 0 to 3600 seconds", f.wait)
	case !hexChecksum.MatchString(f.checksum):
		return f, fmt.Errorf("has checksum %.140q: wanted the hexadecimal digits of an MD5, SHA-1, SHA-256 or SHA-512", f.checksum)
	case f.fetched() && !f.downloadable():
		return f, fmt.Errorf("has a %.20q URL, which the conductor cannot download: wanted http, https or file, or source http without a checksum", u.Scheme)
	case file && f.source == sourceHTTP:
		f.source = sourceLocal
	}
	f.options, err = delivery.ParseOptions(entry)
	return f, err
}

func isNoText(value any) bool {
	text, _ := value.(string)
	return text == ""
}

// parseImage checks an entry. name is what errors call it.
func (m *machine) parseImage(name string, entry object) (firmwareImage, error) {
	f, err := readImage(entry, m.cfg.FirmwareSource)
	switch {
	case m.node.Intent != nil && m.node.Intent.Verb == node.VerbSteps: // nothing would follow or guard the task
		return f, m.badArgument("a firmware update needs a wait state: clean or service the child itself")
	case err != nil:
		return f, m.badArgument("%s %v", name, err)
	case f.asksShutdown() && !m.switchesInSteps():
		return f, m.badArgument("%s has shut_down_first, which needs a node without disable_power_off", name)
	case f.fetched() && m.cfg.Firmware == nil:
		return f, m.badArgument("%s: the conductor has no image cache", name)
	default:
		return f, nil
	}
}

// fetchSteps verify all images of a list before the first one is flashed. Unlike other follow-ups they may be aborted.
func fetchSteps(kind string, images []firmwareImage) (steps []node.StepSpec) {
	for _, f := range images {
		if f.fetched() {
			steps = append(steps, node.StepSpec{Interface: kind, Step: "fetch_image", Args: f.args()})
		}
	}
	return steps
}

func (m *machine) fetchImage(args object) (*node.Learned, error) {
	f, err := m.parseImage("the step", args)
	if err != nil || !f.fetched() {
		return nil, err
	}
	switch cached, err := m.cfg.Firmware.FetchFirmware(m.ctx, f.url, f.checksum); {
	case errors.Is(err, context.Canceled): // a shutdown; the next owner continues
		return nil, err
	case err != nil:
		return nil, refusal(m.node, node.Internal, "%s%v", m.updateFailed(node.MaskURLs(f.url)), err)
	case !cached:
		return nil, errDownloading
	default:
		return nil, nil
	}
}

// updateFailed is the start of Ironic's error text.
func (m *machine) updateFailed(url string) string {
	return fmt.Sprintf("Firmware update failed for node %s, firmware %s. Error: ", m.node.UUID, url)
}
