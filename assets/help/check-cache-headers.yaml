chapter: edge
order: 1
screens: ['edge?tab=cdn', edge]
title:
  en: Check what a CDN may cache
  ar: فحص ما يجوز للـ CDN حفظه
when:
  en: After you change a cache rule, or when visitors see stale pages or too many requests reach your servers.
  ar: بعد تغيير قاعدة cache، وكلما رأى الزوّار صفحات قديمة أو كثرت الطلبات على خوادمك.
steps:
  - en: Open **Readiness**, then **Web site**. If the connection has no site, list a page, a script, an image and an API call, and press **Save addresses**.
    ar: افتح **الجاهزية**، ثم **الموقع**. إن لم يكن في ملف الاتصال موقع فاذكر صفحة وسكربتًا وصورة وطلبًا للـ API، ثم اضغط **حفظ العناوين**.
    go: '#/edge?tab=cdn'
  - en: Press **Check the headers**. For each address that breaks a rule, Marsad shows the header to send.
    ar: اضغط **فحص الترويسات**. كل عنوان مخالف يذكر الترويسة التي ينبغي إرسالها.
  - en: Copy the rules from **As a worker for Cloudflare** or **As lines for nginx**, install them, and check again.
    ar: انسخ القواعد من **في صورة worker لـ Cloudflare** أو **في صورة أسطر لـ nginx**، وثبّتها، ثم أعد الفحص.
commands:
  - run: marsad cdn
    en: Checks every address, and shows the hit rates.
    ar: يفحص كل عنوان ويعرض نسب hit rate.
  - run: marsad cdn worker
    en: Prints the worker.
    ar: يطبع الـ worker.
trouble:
  - en: The visitors' hit rate is unknown. Enter the **Access log of nginx** in the connection; its lines must include `$upstream_cache_status`.
    ar: نسبة hit rate لدى الزوّار غير معروفة. اذكر **سجل الوصول في nginx** في ملف الاتصال، على أن تحوي أسطره `$upstream_cache_status`.
next: [purge-a-cache]
more: [docs/web/edge.md]
keywords: [CDN, cache headers, Cache-Control, worker rules]
