minutes: 7
lights: [nginx]
title: { en: Writing the rules in nginx, ar: كتابة القواعد في nginx }
text:
  en: |
    In nginx, each rule is a `location` block, and exactly one block handles a request. A plain location matches the beginning of the path. One that starts with `~` is a regular expression, and wins over a plain one. To stop that, mark the prefix with `^~`.

    Inside the block, two lifetimes are easy to confuse. `expires` writes `Cache-Control` for the caches in front of nginx, such as the browser. `proxy_cache_valid` tells the cache of nginx itself how long to keep a response for which the application gave no lifetime. That cache works only where `proxy_cache` turns it on.

    ::picture two-lifetimes

    The example has one rule of each kind. `proxy_pass` is repeated because a location does not inherit it, and every directive ends with a semicolon.

    ::example locations

    `expires 7d` became `max-age=604800`, and `expires -1` became `no-cache`. The second URL ends in `.svg`, but it gets the rule of `/fonts/` because of `^~`. These files do not exist, so a small stand-in responds for the application.

    In the exercise you write the shop's four rules in **School → Shop** and press **Test and reload**. There, the application servers are called `http://shop`. Times use `m` for minutes, `h` for hours and `d` for days.
  ar: |
    كل قاعدة في nginx كتلة `location`، ويتولى الطلبَ كتلة واحدة فقط. الكتلة العادية تطابق بداية المسار. والتي تبدأ بالعلامة `~` تعبير نمطي (regular expression)، وتتقدم على العادية. ولمنع ذلك ضع قبل البادئة العلامة `^~`.

    داخل الكتلة مدتان يسهل الخلط بينهما. التوجيه `expires` يكتب `Cache-Control` لكل cache يقع أمام nginx، كالمتصفح. أما `proxy_cache_valid` فيحدد كم يحتفظ nginx نفسه برد لم يذكر التطبيق له مدة. ولا يحفظ nginx شيئًا إلا حيث تفعّل `proxy_cache`.

    ::picture two-lifetimes

    في المثال قاعدة من كل نوع. ويتكرر `proxy_pass` لأن الكتلة لا ترثه، وينتهي كل توجيه بفاصلة منقوطة.

    ::example locations

    تحوّل `expires 7d` إلى `max-age=604800`، وتحوّل `expires -1` إلى `no-cache`. والعنوان الثاني ينتهي بـ `.svg`، لكنه أخذ قاعدة `/fonts/` بسبب `^~`. وهذه الملفات غير موجودة، ولذلك يردّ بديل صغير مكان التطبيق.

    في التمرين تكتب قواعد المتجر الأربع في تبويب **المتجر** ثم تضغط **فحص وإعادة تحميل**. واسم خوادم التطبيق هناك `http://shop`. وفي المدد يعني `m` الدقائق، و`h` الساعات، و`d` الأيام.
mistake:
  en: Setting only `proxy_cache_valid`. nginx then caches the response, but the browser receives no rule at all.
  ar: الاكتفاء بـ `proxy_cache_valid`. عندئذ يحفظ nginx الرد، ولا تصل إلى المتصفح أي قاعدة.
slides:
  - picture: two-lifetimes
    say:
      en: '`expires` instructs the caches in front of nginx, such as the browser. `proxy_cache_valid` instructs the cache of nginx itself.'
      ar: يوجّه `expires` ما يقع أمام nginx، مثل المتصفح. ويوجّه `proxy_cache_valid` الـ cache الخاص بـ nginx نفسه.
  - example: locations
    title: { en: One location handles a request, ar: كتلة location واحدة لكل طلب }
    say:
      en: A regular expression wins over a plain prefix, unless the prefix is marked with `^~`.
      ar: يغلب التعبير النمطي البادئة العادية، إلا إذا وُسمت البادئة بالعلامة `^~`.
notes:
  en: Ask which rule the second URL would get without the marker before the prefix. It would get 12 hours, from the regular expression. Then show where the cache rules are in the Shop tab.
  ar: اسأل أي قاعدة يأخذها العنوان الثاني لو حُذفت العلامة التي قبل البادئة. يأخذ 12 ساعة من التعبير النمطي. ثم اعرض مكان قواعد الـ cache في تبويب «المتجر».
pictures:
  two-lifetimes:
    caption:
      en: Each directive controls a different cache.
      ar: كل توجيه يتحكم في نسخة مختلفة.
    boxes:
      rows:
        - { a: expires, b: proxy_cache_valid }
        - { c: { en: Browser and CDN, ar: المتصفح وشبكة CDN }, d: { en: Cache of nginx, ar: نسخة nginx نفسه } }
      arrows: [{ from: a, to: c, say: Cache-Control }, { from: b, to: d }]
examples:
  locations:
    nginx: |
      proxy_cache_path cache keys_zone=edge:1m;
      upstream shop { server {{listen}}; }
      server {
        listen {{listen}};
        location ^~ /fonts/ {
          proxy_pass http://shop;
          proxy_cache edge;
          proxy_cache_valid 200 7d;
          expires 7d;
        }
        location ~ \.svg$   { proxy_pass http://shop; expires 12h; }
        location ^~ /stock/ { proxy_pass http://shop; expires -1; }
      }
      # The stand-in for the application.
      server { listen {{listen}}; server_name shop; return 200; }
    then: |
      for path in fonts/naskh.woff2 fonts/icons.svg map.svg stock/42; do
        echo "/$path  $(curl -sI http://{{listen}}/$path | grep -i cache-control)"
      done
    expect: ['woff2 .*max-age=604800', 'icons.svg .*max-age=604800', 'map.svg .*max-age=43200', '42 .*no-cache']
