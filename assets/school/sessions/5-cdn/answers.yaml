# Written by `npm run examples -- 5`: what a class lab answered, with the ports of the course.

first-edge: |-
  X-Cache-Status: MISS
  X-Cache-Status: HIT
  X-Cache-Status: HIT
leak: |-
  max-age=600: B receives the page of customer A
  private,max-age=600: B receives the page of customer B
  no-store: B receives the page of customer B
not-modified: |-
  If-None-Match: "outdated"
    status 200, 811 bytes
  If-None-Match: W/"+mYC6QLEWd0obICTC2B2JWOC2SE="
    status 304, 0 bytes
four-headers: |-
  /assets/shop.css
  Cache-Control: max-age=31536000
  /images/logo.svg
  Cache-Control: max-age=2592000
  /index.html
  Cache-Control: max-age=3600
  /api/products/product-00001
  Cache-Control: no-cache
locations: |-
  /fonts/naskh.woff2  Cache-Control: max-age=604800
  /fonts/icons.svg  Cache-Control: max-age=604800
  /map.svg  Cache-Control: max-age=43200
  /stock/42  Cache-Control: no-cache
stale-if-error: |-
  HTTP/1.1 200 OK
  X-Cache-Status: MISS
  the catalogue
  HTTP/1.1 200 OK
  X-Cache-Status: STALE
  the catalogue
tracking: |-
  default key, click=a  X-Cache-Status: MISS
  default key, click=b  X-Cache-Status: MISS
  default key, click=c  X-Cache-Status: MISS
  shorter key, click=a  X-Cache-Status: MISS
  shorter key, click=b  X-Cache-Status: HIT
  shorter key, click=c  X-Cache-Status: HIT
purge-one: |-
  /index.html  X-Cache-Status: MISS
  /images/logo.svg  X-Cache-Status: MISS
  Purging /index.html
  /index.html  X-Cache-Status: MISS
  /images/logo.svg  X-Cache-Status: HIT
real-address: connection from 127.0.0.1, visitor 203.0.113.7
limits: |-
  403 /admin
  200 /api/search?for=tea
  200 /api/search?for=tea
  200 /api/search?for=tea
  429 /api/search?for=tea
  429 /api/search?for=tea
count-statuses: |-
  /images/logo.svg
        5 X-Cache-Status: HIT
  /api/products/product-00001
        5 X-Cache-Status: DYNAMIC
