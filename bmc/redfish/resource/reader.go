// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package resource

import (
	"fmt"
	"net/http"
	"slices"
)

// Reader follows the links between the resources of one BMC.
type Reader struct {
	Get      func(path string) (Object, error) // reads one resource
	AllPages func(path string) (Object, error) // reads a collection as if it had one page

	// Expand reads a resource with its members or drives in one request, after which Get has them at once. It returns nil if the BMC
	// does not do that, and may be nil.
	Expand func(path string) Object
	// Scout runs a reading beside the caller's, so that its answers are there when the caller asks for them. It may be nil.
	Scout func(read func(Reader))

	// Strict makes it an error if a link leads to nothing, or to an error in place of a resource.
	Strict bool
}

// Absent reports whether an error only says that the BMC lacks a resource.
func Absent(err error) bool {
	return slices.Contains([]int{http.StatusNotFound, http.StatusMethodNotAllowed, http.StatusNotImplemented}, Status(err))
}

func (r Reader) ifPresent(read func(string) (Object, error), paths ...string) (Object, error) {
	if len(paths) == 0 || paths[0] == "" {
		return nil, nil
	}
	o, err := read(paths[0])
	switch {
	case r.Strict && err == nil && o.IsError():
		return nil, fmt.Errorf("the BMC answers for %s with an error", paths[0])
	case !r.Strict && Absent(err):
		return nil, nil
	}
	return o, err
}

// Optional reads the first of the paths. It returns nil if there is none or the BMC lacks the resource.
func (r Reader) Optional(paths ...string) (Object, error) { return r.ifPresent(r.Get, paths...) }

// Collection reads a collection with the members of all its pages. It returns nil if the BMC lacks it.
func (r Reader) Collection(path string) (Object, error) { return r.ifPresent(r.AllPages, path) }

// Expanded is Expand for any reader and path.
func (r Reader) Expanded(path string) Object {
	if r.Expand == nil || path == "" {
		return nil
	}
	return r.Expand(path)
}

// Listing is Collection for a caller that will read the members. A strict reader must see each member's own status.
func (r Reader) Listing(path string) (Object, error) {
	if !r.Strict {
		if all := r.Expanded(path); all != nil {
			return all, nil
		}
	}
	return r.Collection(path)
}

// Ahead begins to read the first of the paths, which the caller will ask for next.
func (r Reader) Ahead(paths ...string) {
	if r.Scout != nil && len(paths) > 0 {
		path := paths[0]
		r.Scout(func(scout Reader) { _, _ = scout.Optional(path) }) // the caller meets any failure itself
	}
}

// All reads those of the resources that exist.
func (r Reader) All(paths []string) (found []Object, err error) {
	for i, path := range paths {
		r.Ahead(paths[i+1:]...)
		o, err := r.Optional(path)
		if err != nil {
			return nil, err
		}
		if o != nil {
			found = append(found, o)
		}
	}
	return found, nil
}

// Members reads the members of a collection; a missing collection has none.
func (r Reader) Members(path string) ([]Object, error) {
	all, err := r.Listing(path)
	if err != nil {
		return nil, err
	}
	return r.All(all.Links("Members"))
}

// Properties is Object under a name that can be embedded without hiding the method Object.
type Properties = Object

// Storage is a storage subsystem with its drives.
type Storage struct {
	Properties
	Drives []Object
}

// Storage reads a system's Storage, or else its SimpleStorage.
func (r Reader) Storage(system Object) (all []Storage, err error) {
	found, err := r.Members(system.Link("Storage"))
	if err == nil && found == nil {
		found, err = r.Members(system.Link("SimpleStorage"))
	}
	for _, o := range found {
		if !r.Strict && len(o.Links("Drives")) > 1 {
			r.Expanded(o.Link())
		}
		drives, err := r.All(o.Links("Drives"))
		if err != nil {
			return nil, err
		}
		all = append(all, Storage{o, slices.DeleteFunc(append(drives, o.Objects("Devices")...), Object.IsAbsent)})
	}
	return all, err
}
