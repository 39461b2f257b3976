// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"path"
	"strings"
	"time"
)

// Updates says in which ways a BMC takes firmware images.
type Updates string

// The ways. Uploads are handled as bmcweb does, except that a Supermicro has targets and options of its own.
const (
	UpdatesBoth   Updates = ""       // SimpleUpdate and multipart push
	UpdatesSimple Updates = "simple" // only SimpleUpdate
	UpdatesPush   Updates = "push"   // multipart push and HttpPushUri, as on a GB200
	UpdatesRaw    Updates = "raw"    // only HttpPushUri
	UpdatesNone   Updates = "none"   // there is no update service
)

// AllUpdates lists them.
var AllUpdates = []Updates{UpdatesBoth, UpdatesSimple, UpdatesPush, UpdatesRaw, UpdatesNone}

func (u Updates) fetches() bool { return u == UpdatesBoth || u == UpdatesSimple }

const (
	updateService = root + "/UpdateService"
	rawPush       = updateService + "/update"
	multipartPush = updateService + "/update-multipart"
	maxUpload     = 512 << 20 // of the whole body; the most that bmcweb can be built with
	formType      = "multipart/form-data; boundary="
)

// SetUpdates changes the ways in which the BMC takes images.
func (b *BMC) SetUpdates(u Updates) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.updates = u
}

// offers reports whether the locked BMC has a resource or action of the update service.
func (b *BMC) offers(p string) bool {
	switch {
	case b.updates == UpdatesNone:
		return !strings.HasPrefix(p, updateService)
	case p == rawPush:
		return !b.updates.fetches()
	case p == multipartPush:
		return b.updates == UpdatesBoth || b.updates == UpdatesPush
	default:
		return b.updates.fetches() || !strings.HasPrefix(p, updateService+"/Actions/")
	}
}

func (v *vendor) pushRoutes(r routes) {
	r.amend(root, func(c *call, o object) {
		if !c.offers(updateService) {
			delete(o, "UpdateService")
		}
	})
	r.amend(updateService, func(c *call, o object) {
		o["MaxImageSizeBytes"] = maxUpload
		for name, p := range map[string]string{"HttpPushUri": rawPush, "MultipartHttpPushUri": multipartPush} {
			if c.offers(p) {
				o[name] = p
			}
		}
		if !c.updates.fetches() {
			delete(o, "Actions")
		}
	})
	r.post(rawPush, (*call).pushRaw)
	r.post(multipartPush, (*call).pushForm)
}

// upload is what a BMC keeps of a pushed image, which is never the image itself.
type upload struct {
	admitted   bool // the login was good when the head arrived
	file       string
	firstLine  string
	size       int64
	digest     []byte
	parameters []byte // nil = none
}

// String describes the upload for the BMC's log.
func (u *upload) String() string {
	return fmt.Sprintf("file %q of %d bytes, SHA-256 %x %s", u.file, u.size, u.digest, u.parameters)
}

// receive reads the body of a request. An upload is judged by its head first, and the rest of one that is refused then is not read.
// ok is false if the request has been answered.
func (b *BMC) receive(w http.ResponseWriter, r *http.Request) (raw []byte, u *upload, ok bool) {
	if r.Method != http.MethodPost || r.URL.Path != rawPush && r.URL.Path != multipartPush {
		raw, _ = io.ReadAll(io.LimitReader(r.Body, maxBody)) // a cut body is malformed JSON
		return raw, nil, true
	}
	b.mu.Lock()
	u, fault := &upload{admitted: (&call{BMC: b, r: r}).authenticated()}, b.fault
	b.stats.Uploads++
	b.mu.Unlock()
	if r.ContentLength > maxUpload || fault == UploadTooLarge {
		w.Header().Set("Connection", "close")
		w.WriteHeader(http.StatusRequestEntityTooLarge)
		return nil, nil, false
	}
	if !u.admitted {
		w.Header().Set("Connection", "close")
		return nil, u, true
	}
	body := io.Reader(r.Body)
	switch fault {
	case UploadCut:
		body = io.MultiReader(io.LimitReader(body, r.ContentLength/2), brokenReader{})
	case UploadSlow:
		body = slowReader{body, b.s}
	default:
	}
	if u.read(r.Header.Get("Content-Type"), body) != nil {
		panic(http.ErrAbortHandler) // bmcweb closes the connection, also for a malformed form
	}
	return nil, u, true
}

type brokenReader struct{}

func (brokenReader) Read([]byte) (int, error) { return 0, io.ErrUnexpectedEOF }

// slowReader reads at most a megabyte a second.
type slowReader struct {
	io.Reader
	s *Server
}

func (s slowReader) Read(p []byte) (int, error) {
	n, err := s.Reader.Read(p)
	time.Sleep(s.s.hurried(time.Duration(n) * time.Microsecond))
	return n, err
}

func (u *upload) read(contentType string, body io.Reader) error {
	if !strings.HasPrefix(contentType, "multipart/form-data") {
		return u.readImage(body)
	}
	form := multipart.NewReader(body, strings.TrimPrefix(contentType, formType)) // quotes would count as a part of the boundary
	for {
		part, err := form.NextRawPart()
		switch {
		case err == io.EOF: //nolint:errorlint // a form that is cut off wraps it
			_, err = io.Copy(io.Discard, body)
			return err
		case err != nil:
		case part.FormName() == "UpdateFile":
			u.file, err = part.FileName(), u.readImage(part)
		case part.FormName() == "UpdateParameters":
			u.parameters, err = io.ReadAll(io.LimitReader(part, maxBody))
		case part.FormName() == "":
			err = errors.New("a part has no name")
		}
		if err != nil {
			return err
		}
	}
}

func (u *upload) readImage(from io.Reader) error {
	sum := sha256.New()
	start, err := io.ReadAll(io.TeeReader(io.LimitReader(from, 64), sum))
	if err != nil {
		return err
	}
	rest, err := io.Copy(sum, from)
	u.firstLine, _, _ = strings.Cut(string(start), "\n")
	u.size, u.digest = int64(len(start))+rest, sum.Sum(nil)
	return err
}

// pushRaw takes an image without a file name, so its first line says what it installs. It is always taken for the BMC's own.
func (c *call) pushRaw() answer {
	switch {
	case !strings.EqualFold(c.r.Header.Get("Content-Type"), "application/octet-stream"):
		return answer{status: http.StatusBadRequest}
	case !strings.HasPrefix(c.upload.firstLine, "bmc"):
		return c.unlessBusy(c.startTask(false, nil))
	default:
		return c.unlessBusy(c.install(c.upload.firstLine))
	}
}

func (c *call) pushForm() answer {
	var p struct {
		Targets   []string
		ApplyTime string `json:"@Redfish.OperationApplyTime"`
		Oem       *struct{ Supermicro map[string]map[string]bool }
	}
	d := json.NewDecoder(strings.NewReader(cmp.Or(string(c.upload.parameters), "{}")))
	d.DisallowUnknownFields()
	supermicro := c.name == "supermicro"
	if err := d.Decode(&p); err != nil || p.Oem != nil && !supermicro {
		return failure(http.StatusBadRequest, "Base.1.19.PropertyUnknown", "UpdateParameters has a property that is unknown or of the wrong type.")
	}
	switch {
	case c.upload.size == 0 || !strings.HasPrefix(c.r.Header.Get("Content-Type"), formType):
		return failure(http.StatusBadRequest, "Base.1.19.PropertyMissing", "UpdateFile is missing.", "UpdateFile")
	case p.ApplyTime != "" && p.ApplyTime != "Immediate" && p.ApplyTime != "OnReset":
		return badValue("ApplyTime", p.ApplyTime)
	case !c.takesPushTargets(p.Targets):
		return failure(http.StatusBadRequest, "Base.1.19.PropertyValueFormatError", fmt.Sprintf("The value %q does not suit Targets.", p.Targets), "Targets")
	}
	a := c.unlessBusy(c.install(strings.TrimSuffix(c.upload.file, path.Ext(c.upload.file))))
	preserves := p.Oem != nil && p.Oem.Supermicro["BIOS"]["PreserveNVRAM"]
	newBIOS := supermicro && a.status == http.StatusAccepted && p.Targets[0] == c.bios
	if newBIOS && !preserves {
		c.atBoot(c.resetBIOS)
	}
	awaitsBoot := a.status == http.StatusAccepted && len(c.staging) > 0
	if c.jobService && awaitsBoot && p.ApplyTime == "Immediate" { // an iDRAC does not wait for somebody else's reboot then
		c.machine.Restart()
		c.catchUp()
	}
	return a
}

// takesPushTargets allows one target: the manager, or an entry of the firmware inventory. A Supermicro needs one, and also takes its BIOS.
func (c *call) takesPushTargets(targets []string) bool {
	switch supermicro := c.name == "supermicro"; {
	case len(targets) != 1:
		return len(targets) == 0 && !supermicro
	case targets[0] == c.manager, supermicro && targets[0] == c.bios:
		return true
	case path.Dir(targets[0]) != updateService+"/FirmwareInventory":
		return false
	}
	show := c.s.routes[c.vendor].find(targets[0])[http.MethodGet]
	return show != nil && show(&call{BMC: c.BMC, r: c.r, header: http.Header{}, path: targets[0], id: path.Base(targets[0])}).status == http.StatusOK
}

// unlessBusy replaces the answer of a BMC that runs another task with the one that uploads get.
func (c *call) unlessBusy(a answer) answer {
	if a.status != http.StatusConflict {
		return a
	}
	c.header.Set("Retry-After", "30")
	return failure(http.StatusServiceUnavailable, "Base.1.19.ServiceTemporarilyUnavailable", "Another update is in progress.", "30")
}
