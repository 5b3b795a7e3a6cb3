minutes: 5
lights: [visitor, cdn]
title: { en: Purging a copy, ar: تفريغ نسخة محفوظة }
text:
  en: |
    Sometimes you cannot wait for a copy to expire, for example when a page shows a wrong price. A **purge** tells the CDN to discard its copy, so that the next request is a miss. Correct the origin first, or the edge will fetch the wrong page again.

    A purge does not reach browsers. Their copies stay until they expire, which is why a new rule should begin with a short lifetime.

    ::picture reach

    Open source nginx has no purge command, but it stores each copy as a file that contains its key. The example caches two URLs and deletes the file of one.

    ::example purge-one

    The purged page is a `MISS` again, while the logo is still a `HIT`. On Marsad's **Edge** screen, **Purge nginx…** does the same for the paths that you name, and **Purge Cloudflare…** sends them to Cloudflare's API.
  ar: |
    أحيانًا لا تستطيع انتظار انتهاء مدة النسخة، كأن تعرض صفحة سعرًا خاطئًا. **التفريغ** (purge) يطلب من شبكة CDN أن تحذف نسختها، فيكون الطلب التالي miss. صحّح المصدر أولًا، وإلا جلب خادم edge الصفحة الخاطئة من جديد.

    ولا يصل التفريغ إلى المتصفحات، فنسخها تبقى حتى تنتهي مدتها. ولهذا ينبغي أن تبدأ كل قاعدة جديدة بمدة قصيرة.

    ::picture reach

    ليس في النسخة المفتوحة المصدر من nginx أمر للتفريغ، لكنه يحفظ كل نسخة في ملف يحتوي مفتاحها. يحفظ المثال عنوانين ثم يحذف ملف أحدهما.

    ::example purge-one

    عادت نتيجة الصفحة المفرَّغة `MISS`، وبقيت نتيجة الشعار `HIT`. وفي شاشة **الحافة** في مرصد يفعل الزر **تفريغ nginx…** الشيء نفسه للمسارات التي تحددها، ويرسلها الزر **تفريغ Cloudflare…** إلى الـ API في Cloudflare.
mistake:
  en: Purging everything after each release. All visitors then reach the origin at once, which is the cold cache of session 3 on a larger scale. Purge only the URLs that changed.
  ar: تفريغ كل شيء بعد كل إصدار. يصل الزوار جميعًا عندئذ إلى المصدر دفعة واحدة، وهذا هو الـ cache البارد من الجلسة 3 على نطاق أكبر. فرّغ العناوين التي تغيرت فقط.
slides:
  - picture: reach
    say:
      en: A **purge** makes the CDN discard its copy. Correct the origin first, or the edge fetches the wrong page again.
      ar: يجعل **التفريغ** شبكة CDN تحذف نسختها. صحّح المصدر أولًا، وإلا جُلبت الصفحة الخاطئة من جديد.
  - example: purge-one
    title: { en: Purge one URL, ar: فرّغ عنوانًا واحدًا }
    say:
      en: 'nginx stores each copy as a file. We delete one of two: which URL is still a `HIT`?'
      ar: 'يحفظ nginx كل نسخة في ملف. نحذف واحدًا من اثنين: أي العنوانين يبقى `HIT`؟'
notes:
  en: Describe a broken script that was sent with a lifetime of a year and no hash in its name, and ask for the way out. Publish it under a new name, link that from the page, and purge the page.
  ar: اذكر سكربتًا معطوبًا أُرسل بمدة سنة وليس في اسمه بصمة، واسأل عن المخرج. انشره باسم جديد، واجعل الصفحة تشير إليه، ثم فرّغ الصفحة.
pictures:
  reach:
    caption:
      en: A purge empties the edges and leaves the browsers as they are.
      ar: التفريغ يشمل خوادم edge ويترك المتصفحات كما هي.
    boxes:
      rows:
        - { p: { en: Purge, ar: التفريغ } }
        - a: { say: { en: 'Edge: copy removed', ar: حُذفت نسخة edge }, tone: good }
          b: { say: { en: 'Browser: copy stays', ar: بقيت نسخة المتصفح }, tone: bad }
      arrows: [{ from: p, to: a }]
examples:
  purge-one:
    nginx: |
      proxy_cache_path cache keys_zone=edge:1m;
      server {
        listen {{listen}};
        location / {
          proxy_pass http://{{app-1}};
          proxy_cache edge;
          proxy_cache_valid 200 1h;
          add_header X-Cache-Status $upstream_cache_status;
        }
      }
    then: |
      ask() { echo "$1  $(curl -sI http://{{listen}}$1 | grep -i x-cache)"; }
      ask /index.html; ask /images/logo.svg
      echo 'Purging /index.html'
      rm $(grep -rl '^KEY: .*/index.html$' cache)
      ask /index.html; ask /images/logo.svg
    expect: ['Purging.*\s+/index.html .*MISS\s+/images/logo.svg .*HIT']
