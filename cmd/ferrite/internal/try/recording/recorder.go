// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package recording

import (
	"bytes"
	"encoding/json"
	"errors"
	"reflect"
	"strings"
	"sync"
	"unicode/utf8"

	"ferrite/bmc/ipmi/engine"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/bmc/redfish/http1"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

const (
	tokenHeader  = "X-Auth-Token"
	exchangeCost = 256 // bytes that an exchange counts beside its data
	maxText      = 1 << 10
)

// headers are those that the driver reads, and the one that names the BMC's software.
var headers = []string{"Content-Type", "ETag", "Location", "Retry-After", "Server", tokenHeader}

// keptSettings are the keys of driver_info that change what a check reads.
var keptSettings = []string{"redfish_system_id", "redfish_auth_type", "redfish_quirks", "ipmi_quirks"}

// Recorder collects exchanges. The zero value is ready for use, and nil records nothing.
type Recorder struct {
	mu   sync.Mutex // guards below
	file File
	size int
	last map[string]int // index of the newest Redfish exchange, by method and path
}

// fits counts bytes against the bound. The caller holds mu.
func (r *Recorder) fits(size int) bool {
	r.size += size + exchangeCost
	r.file.Incomplete = r.size > maxRecorded
	return !r.file.Incomplete
}

// Redfish notes the outcome of a request.
func (r *Recorder) Redfish(request *http1.Request, answer *http1.Reader, err error) {
	if r == nil {
		return
	}
	x := exchangeOf(request, answer, err)
	key := x.Method + " " + x.Path
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.last == nil {
		r.last = map[string]int{}
	}
	if i, seen := r.last[key]; seen && sameAnswer(r.file.Redfish[i], x) {
		r.file.Redfish[i].Repeats++
	} else if r.fits(len(x.Path) + len(answer.Body)) {
		r.last[key] = len(r.file.Redfish)
		r.file.Redfish = append(r.file.Redfish, x)
	}
}

func sameAnswer(a, b Redfish) bool {
	a.Repeats = b.Repeats
	return reflect.DeepEqual(a, b)
}

func exchangeOf(request *http1.Request, answer *http1.Reader, err error) Redfish {
	x := Redfish{Method: request.Method, Path: request.Target}
	if err != nil {
		x.Failure = Lost
		if errors.Is(err, http1.ErrMalformed) {
			x.Failure = Unusable
		}
		return x
	}
	x.Status, x.Headers = answer.Status, map[string]string{}
	for _, name := range headers {
		if value := answer.Header(name); value != "" {
			x.Headers[name] = value
		}
	}
	x.Body, err = resource.Parse(answer.Body)
	if err != nil {
		x.Text = plainText(answer.Body)
	}
	return x
}

// plainText keeps a short sentence. Secrets in a web page or in broken JSON could not be found, and the driver shows neither.
func plainText(body []byte) string {
	if len(body) > maxText || !utf8.Valid(body) || bytes.ContainsAny(body, `<{\`) {
		return "<left out>"
	}
	return string(body)
}

// IPMI notes the outcome of a call.
func (r *Recorder) IPMI(c *engine.Call, data []byte, err error) {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if c.AsksGUID {
		copy(r.file.GUID[:], data)
		return
	}
	x := IPMI{Request: append(Bytes{c.Request.NetFn, c.Request.Cmd}, c.Request.Data...)}
	code, refused := errors.AsType[rmcp.Completion](err)
	if err == nil || refused {
		x.Answer = append(Bytes{byte(code)}, data...)
	}
	reached := len(x.Answer) > 0 || len(r.file.IPMI) > 0
	if reached && r.fits(len(x.Request)+len(x.Answer)) {
		r.file.IPMI = append(r.file.IPMI, x)
	}
}

// Origin is what the user has given to a check.
type Origin struct {
	Version              string // of Ferrite
	Host, User, Password string
	Settings             map[string]string
}

// File ends the recording, and returns it with a report and without secrets; nil = the BMC has answered nothing.
func (r *Recorder) File(from Origin, report any) *File {
	r.mu.Lock()
	defer r.mu.Unlock()
	f := r.file
	r.file = File{}
	if len(f.Redfish) > 0 && neverAnswered(f.Redfish) {
		f.Redfish = nil
	}
	if len(f.Redfish)+len(f.IPMI) == 0 {
		return nil
	}
	f.Format, f.Ferrite, f.Settings = format, from.Version, map[string]string{}
	for _, key := range keptSettings {
		if value := strings.TrimSpace(from.Settings[key]); value != "" {
			f.Settings[key] = value
		}
	}
	text, _ := json.Marshal(report) // it has only texts and numbers
	_ = json.Unmarshal(text, &f.Report)
	m := newMasker(from)
	m.maskFRU(f.IPMI)
	if !f.GUID.IsZero() {
		f.GUID = node.ParseGUID(m.uuid(f.GUID.String()))
	}
	m.mask(&f)
	return &f
}

func neverAnswered(all []Redfish) bool {
	for _, x := range all {
		if x.Failure != Lost {
			return false
		}
	}
	return true
}
