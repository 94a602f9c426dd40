// SPDX-License-Identifier: GPL-3.0-or-later
// Notes in a file, one on each line.
package main

import (
	"encoding/json"
	"io"
	"log"
	"net/http"
	"os"
	"strings"
)

const file = "/data/notes.txt"

func list(w http.ResponseWriter, _ *http.Request) {
	text, err := os.ReadFile(file)
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	json.NewEncoder(w).Encode(map[string]any{"version": os.Getenv("VERSION"), "notes": strings.Split(strings.TrimSpace(string(text)), "\n")})
}

// Two releases run side by side for a while. Both can append to the file.
func add(w http.ResponseWriter, r *http.Request) {
	note, _ := io.ReadAll(io.LimitReader(r.Body, 1000))
	notes, err := os.OpenFile(file, os.O_APPEND|os.O_WRONLY, 0)
	if err == nil {
		defer notes.Close()
		_, err = notes.Write(append(note, '\n'))
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
}

func main() {
	http.HandleFunc("GET /notes", list)
	http.HandleFunc("POST /notes", add)
	log.Fatal(http.ListenAndServe(":8080", nil))
}
