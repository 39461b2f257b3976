// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package simcloud

import (
	"cmp"
	"crypto/md5" // Glance's checksum is MD5
	"crypto/sha512"
	"encoding/hex"
	"fmt"
	"maps"
	"net/http"
	"strconv"
	"strings"

	"github.com/google/uuid"
)

// Image is an image in Glance. AddImage fills in what is empty.
type Image struct {
	ID, Name   string
	Owner      string            // a project; the default is "admin"
	Visibility string            // public (the default), community, shared or private
	Members    map[string]string // the projects of a shared image, each with accepted, pending or rejected
	Status     string            // active with data, and queued without
	DiskFormat string            // the default is raw
	Data       []byte
	Tags       []string
	Store      string // file (the default) and cinder can seek; rbd, swift, s3 and http answer a range with 400
	// Properties appear at the top level of the answer, where they replace what Glance would show, such as os_hash_value.
	Properties map[string]any

	MD5, SHA512 string // of the data, in hexadecimal
}

type glance struct{ images map[string]Image }

func (c *Cloud) newGlance() *service {
	c.glance = glance{map[string]Image{}}
	with := func(handle func(*request, Image) answer) func(*request) answer {
		return func(r *request) answer {
			image, ok := c.glance.images[strings.ToLower(r.args[0])]
			if !ok || !image.visibleTo(r.token) {
				return glanceError(http.StatusNotFound, "", "No image found with ID "+r.args[0])
			}
			return handle(r, image)
		}
	}
	return &service{name: Glance, kind: "image", version: "v2", refuse: glanceError, routes: []route{
		{"GET images", c.listImages},
		{"GET images/{id}", with(func(_ *request, i Image) answer { return reply(http.StatusOK, i.view()) })},
		{"GET images/{id}/file", with(download)},
		{"GET images/{id}/members", with(members)},
		{"GET images/{id}/members/{project}", with(members)},
	}}
}

// AddImage adds an image, or replaces the one with its ID, and returns it. The cloud keeps its data and maps, which must not change.
func (c *Cloud) AddImage(i Image) Image {
	i.ID, i.Owner, i.Visibility = cmp.Or(i.ID, uuid.NewString()), cmp.Or(i.Owner, "admin"), cmp.Or(i.Visibility, "public")
	i.DiskFormat, i.Store = cmp.Or(i.DiskFormat, "raw"), cmp.Or(i.Store, "file")
	if i.Data != nil {
		short, long := md5.Sum(i.Data), sha512.Sum512(i.Data)
		i.MD5, i.SHA512, i.Status = hex.EncodeToString(short[:]), hex.EncodeToString(long[:]), cmp.Or(i.Status, "active")
	}
	i.Status = cmp.Or(i.Status, "queued")
	c.locked(func() { c.glance.images[i.ID] = i })
	return i
}

// DeleteImage removes an image.
func (c *Cloud) DeleteImage(id string) { c.locked(func() { delete(c.glance.images, id) }) }

func glanceError(status int, _, message string) answer {
	text := fmt.Sprintf("%d %s\n\n%s\n\n   ", status, http.StatusText(status), message)
	return answer{status, []byte(text), http.Header{"Content-Type": {"text/plain; charset=UTF-8"}}}
}

// visibleTo reports whether a token may read the image. A member may, whether or not it has accepted the image.
func (i Image) visibleTo(t *token) bool {
	return i.Visibility == "public" || i.Visibility == "community" || t.sees(i.Owner) || i.Visibility == "shared" && i.Members[t.user.Project] != ""
}

func (i Image) view() object {
	v := object{
		"id": i.ID, "name": i.Name, "owner": i.Owner, "visibility": i.Visibility, "status": i.Status, "tags": append([]string{}, i.Tags...),
		"disk_format": i.DiskFormat, "container_format": "bare", "protected": false, "os_hidden": false, "min_ram": 0, "min_disk": 0,
		"size": nil, "virtual_size": nil, "checksum": nil, "os_hash_algo": nil, "os_hash_value": nil, "created_at": created, "updated_at": created,
		"self": "/v2/images/" + i.ID, "file": "/v2/images/" + i.ID + "/file", "schema": "/v2/schemas/image",
	}
	if i.Data != nil {
		maps.Copy(v, object{"size": len(i.Data), "virtual_size": len(i.Data), "checksum": i.MD5, "os_hash_algo": "sha512", "os_hash_value": i.SHA512, "stores": i.Store})
	}
	maps.Copy(v, i.Properties)
	return v
}

// created is the time of every resource.
const created = "2026-01-01T00:00:00Z"

func (c *Cloud) listImages(r *request) answer {
	var all []object
	for _, i := range c.glance.images {
		if i.visibleTo(r.token) && (!r.Query.Has("name") || r.Query.Get("name") == i.Name) {
			all = append(all, i.view())
		}
	}
	images, next := page(all, r.Query, 25)
	body := object{"images": images, "first": "/v2/images", "schema": "/v2/schemas/images"}
	if next != "" {
		body["next"] = "/v2/images?" + next
	}
	return reply(http.StatusOK, body)
}

func members(r *request, i Image) answer {
	if i.Visibility != "shared" {
		return glanceError(http.StatusForbidden, "", "Only shared images have members.")
	}
	list := []object{}
	for project, status := range i.Members {
		if !r.token.sees(i.Owner) && project != r.Project {
			continue
		}
		member := object{"image_id": i.ID, "member_id": project, "status": status, "created_at": created, "updated_at": created, "schema": "/v2/schemas/member"}
		if len(r.args) > 1 && r.args[1] == project {
			return reply(http.StatusOK, member)
		}
		list = append(list, member)
	}
	if len(r.args) > 1 {
		return glanceError(http.StatusNotFound, "", r.args[1]+" not found in the member list of the image "+i.ID+".")
	}
	return reply(http.StatusOK, object{"members": list, "schema": "/v2/schemas/members"})
}

func download(r *request, i Image) answer {
	switch {
	case i.Status == "deactivated" && !r.token.has("admin"):
		return glanceError(http.StatusForbidden, "", "The requested image has been deactivated. Image data download is forbidden.")
	case i.Data == nil:
		return reply(http.StatusNoContent, nil)
	}
	// The checksum is that of the whole image, also with a range, and is not in base64.
	header := http.Header{"Content-Type": {"application/octet-stream"}, "Content-Md5": {i.MD5}}
	span, ranged := strings.CutPrefix(r.Header.Get("Range"), "bytes=")
	if !ranged {
		return answer{http.StatusOK, i.Data, header}
	}
	if strings.Contains(span, ",") {
		return glanceError(http.StatusBadRequest, "", "Requests with multiple ranges are not supported in Glance.")
	}
	from, to, _ := strings.Cut(span, "-")
	size := len(i.Data)
	first, err := strconv.Atoi(cmp.Or(from, "0"))
	last, err2 := strconv.Atoi(cmp.Or(to, strconv.Itoa(size-1)))
	if from == "" {
		first, last = max(size-last, 0), size-1
	}
	if last = min(last, size-1); err != nil || err2 != nil || first > last {
		return glanceError(http.StatusRequestedRangeNotSatisfiable, "", "The Range requested is not available.")
	}
	if i.Store != "file" && i.Store != "cinder" {
		return glanceError(http.StatusBadRequest, "", "This store cannot read from an offset.")
	}
	header.Set("Content-Range", fmt.Sprintf("bytes %d-%d/%d", first, last, size))
	return answer{http.StatusPartialContent, i.Data[first : last+1], header}
}
