// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package delivery

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"mime/multipart"
	"net/textproto"
	"net/url"
	"path"
	"regexp"
	"slices"

	"ferrite/bmc/redfish/engine"
	"ferrite/node"
)

var oddInName = regexp.MustCompile(`[^A-Za-z0-9._+-]`)

// Upload returns the upload of a file that has come from a URL.
func (r Request) Upload(source string, file io.ReaderAt, size int64) (engine.Upload, error) {
	u := engine.Upload{Path: r.Path, ContentType: "application/octet-stream", File: file, Size: size}
	switch {
	case size == 0:
		return u, fmt.Errorf("the image is empty: check %s", node.MaskURLs(source))
	case r.MaxSize > 0 && size > r.MaxSize:
		return u, fmt.Errorf("the image has %d bytes, and the BMC takes at most %d: check that it is meant for this BMC", size, r.MaxSize)
	case r.Way == node.HTTPPush:
		return u, nil
	}
	var text bytes.Buffer // no write to it fails
	form := multipart.NewWriter(&text)
	standard := maps.Clone(r.Parameters)
	maps.DeleteFunc(standard, func(name string, _ any) bool { return oemPart.MatchString(name) })
	writeJSON(form, "UpdateParameters", standard)
	for _, name := range slices.Sorted(maps.Keys(r.Parameters)) {
		if oemPart.MatchString(name) {
			writeJSON(form, name, r.Parameters[name])
		}
	}
	_, _ = form.CreateFormFile("UpdateFile", fileName(source))
	head := text.Len()
	_ = form.Close()
	u.ContentType, u.Head, u.Tail = form.FormDataContentType(), text.Bytes()[:head], text.Bytes()[head:]
	return u, nil
}

func writeJSON(form *multipart.Writer, name string, value any) {
	part, _ := form.CreatePart(textproto.MIMEHeader{"Content-Disposition": {`form-data; name="` + name + `"`}, "Content-Type": {"application/json"}})
	text, _ := json.Marshal(value) // it came from JSON
	_, _ = part.Write(text)
}

// fileName keeps the name from the URL, because some BMCs recognize the format by it.
func fileName(source string) (name string) {
	if u, err := url.Parse(source); err == nil {
		_, name = path.Split(u.Path)
	}
	return cmp.Or(oddInName.ReplaceAllString(name, "_"), "image")
}
