exercise: cdn.cache-rules
session: 5
number: 1
title: { en: Four cache rules, ar: أربع قواعد للـ cache }
minutes: 30
lab: { shape: minimal }
faults: [{ act: shop.cache-rules }]
goal:
  en: |
    nginx stands in for the CDN, and has no rule yet. Write four, so that its answers tell a browser how long to keep them.

    - `/assets/` for a year
    - `/images/` for 30 days
    - pages that end in `.html` for an hour
    - `/api/` never without asking again
  ar: |
    يقوم nginx هنا مقام CDN، وليست له قواعد بعد. اكتب أربع قواعد تخبر المتصفح كم يحتفظ بكل رد.

    - المسار `/assets/` لمدة سنة
    - المسار `/images/` لمدة 30 يومًا
    - الصفحات المنتهية باللاحقة `.html` لمدة ساعة
    - المسار `/api/` لا يُستخدم ردّه دون سؤال جديد
steps:
  - id: assets
    title: { en: Assets are kept for a year, ar: تُحفظ الملفات الثابتة سنة }
    how:
      en: Open the cache rules in the Shop tab. Copy the example without its `#` signs. Change its path to `/assets/` and its times to `365d`, then press "Test and reload".
      ar: افتح قواعد الـ cache في قسم المتجر. انسخ المثال دون علامات `#`. غيّر مساره إلى `/assets/` ومدده إلى `365d`، ثم اضغط «فحص وإعادة تحميل».
    open: school?tab=shop&show=rules
    check: { reading: shop.max-age, of: /assets/shop.css, at-least: 365 d }
    wrong:
      - when: { reading: shop.max-age, of: /assets/shop.css, above: 0 }
        say:
          en: Assets are kept for less than a year. In nginx `m` means minutes, `d` days and `y` years.
          ar: تُحفظ الملفات الثابتة أقل من سنة. في nginx يعني `m` الدقائق و`d` الأيام و`y` السنوات.
    hints:
      - en: '`expires` writes the header for the browser. `proxy_cache_valid` is only for the cache of nginx itself.'
        ar: يكتب `expires` الترويسة للمتصفح. أما `proxy_cache_valid` فيخص الـ cache الذي في nginx نفسه.
        costs: 5
      - en: 'Write `location ^~ /assets/ { proxy_pass http://shop; expires 365d; }`.'
        ar: 'اكتب `location ^~ /assets/ { proxy_pass http://shop; expires 365d; }`.'
        costs: 10
  - id: images
    title: { en: Images are kept for 30 days, ar: تُحفظ الصور 30 يومًا }
    how:
      en: Add a second `location` for `/images/`, with `30d`.
      ar: أضف `location` ثانيًا للمسار `/images/` بمدة `30d`.
    open: school?tab=shop&show=rules
    check: { reading: shop.max-age, of: /images/logo.svg, is: 30 d }
    wrong:
      - when: { reading: shop.max-age, of: /images/logo.svg, above: 0 }
        say:
          en: Images are kept for another time than 30 days. That is `30d`, or 2,592,000 seconds.
          ar: تُحفظ الصور مدة غير 30 يومًا. المطلوب `30d`، أي 2,592,000 ثانية.
  - id: pages
    title: { en: Pages are kept for an hour, ar: تُحفظ الصفحات ساعة }
    how:
      en: Pages have no common folder. Match their ending with `location ~ \.html$`, and give them `1h`.
      ar: لا يجمع الصفحات مجلد واحد. طابق نهايتها بالقاعدة `location ~ \.html$` وأعطها `1h`.
    open: school?tab=shop&show=rules
    check: { reading: shop.max-age, of: /index.html, is: 1 h }
    wrong:
      - when: { reading: shop.max-age, of: /index.html, above: 1 h }
        say:
          en: Pages are kept for more than an hour. A page names the assets, so visitors see no new version until it expires.
          ar: تُحفظ الصفحات أكثر من ساعة. الصفحة هي التي تسمّي الملفات الثابتة، فلا يرى الزوار إصدارًا جديدًا حتى تنتهي مدتها.
    hints:
      - en: A `location` that begins with `~` is a regular expression.
        ar: إذا بدأ `location` بالعلامة `~` فهو تعبير نمطي.
        costs: 5
  - id: api
    title: { en: The API is asked every time, ar: تُسأل API في كل مرة }
    how:
      en: Add a `location` for `/api/` with `expires -1` and without `proxy_cache`. nginx then sends `no-cache`.
      ar: أضف `location` للمسار `/api/` فيه `expires -1` وليس فيه `proxy_cache`. عندها يرسل nginx القيمة `no-cache`.
    open: school?tab=shop&show=rules
    check:
      - { reading: shop.cache-control, of: /api/products/product-00001, is-not: none }
      - { reading: shop.max-age, of: /api/products/product-00001, is: 0 }
      - { reading: shop.max-age, of: /assets/shop.css, at-least: 365 d }
      - { reading: shop.max-age, of: /images/logo.svg, is: 30 d }
      - { reading: shop.max-age, of: /index.html, is: 1 h }
    wrong:
      - when: { reading: shop.max-age, of: /api/products/product-00001, above: 0 }
        say:
          en: Browsers may keep answers of the API. A visitor would see an old price, and you could not call it back.
          ar: يجوز للمتصفحات الآن حفظ ردود API. سيرى الزائر سعرًا قديمًا، ولن تستطيع سحبه.
    hints:
      - en: Without a header, each cache decides by itself. `no-cache` means that it must ask before it reuses the answer.
        ar: دون ترويسة يقرر كل cache بنفسه. وتعني `no-cache` أن عليه أن يسأل قبل إعادة استخدام الرد.
        costs: 5
solutions:
  - name: four-rules
    passes: true
    do:
      - { act: shop.cache-rules, with: { /assets/: 365d, /images/: 30d, .html: 1h, /api/: '-1' } }
  - name: caches-the-api
    passes: false
    stops-at: api
    says: an old price
    do:
      - { act: shop.cache-rules, with: { /assets/: 365d, /images/: 30d, .html: 1h, /api/: 5m } }
sources: ['nginx documentation: ngx_http_headers_module', 'RFC 9111: HTTP Caching']
