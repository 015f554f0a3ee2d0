topics:
  - name: orders
    partitions: 2
  - invoices
