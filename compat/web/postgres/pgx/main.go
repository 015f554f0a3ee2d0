// Prints what pgx returns for the queries in the file that the argument names. Connects by the PG variables.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	background := context.Background()
	connection := must(pgx.Connect(background, ""))
	show := func(query string, arguments ...any) {
		rows := must(connection.Query(background, query, arguments...))
		for rows.Next() {
			fmt.Printf("%v\n", must(rows.Values()))
		}
		must(0, rows.Err())
	}
	queries := strings.Split(string(must(os.ReadFile(os.Args[1]))), "\n")
	for _, mode := range []pgx.QueryExecMode{pgx.QueryExecModeCacheStatement, pgx.QueryExecModeExec, pgx.QueryExecModeSimpleProtocol} {
		for _, query := range queries {
			show(query, mode)
		}
		show("select id from orders where id < $1 and placed < $2 and total > $3 and status <> $4 order by id", mode, 9, time.Unix(1_800_000_000, 0), 0.5, "x")
	}
	show("select id, total * $2 from orders where id = any($1) order by id", []int64{1, 2}, 2.5)
	batch := &pgx.Batch{}
	for id := range 3 {
		batch.Queue("select status from orders where id = $1", id).QueryRow(func(row pgx.Row) error {
			var status string
			defer func() { fmt.Println(status) }()
			return row.Scan(&status)
		})
	}
	must(0, connection.SendBatch(background, batch).Close())
	must(0, connection.Ping(background))
}
