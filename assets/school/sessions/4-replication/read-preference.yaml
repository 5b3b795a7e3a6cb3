minutes: 6
lights: [mongo-secondaries]
title: { en: Reading from secondaries, ar: القراءة من أعضاء secondary }
text:
  en: |
    By default all reads go to the primary, which has the newest data. The **read preference** lets a query go elsewhere.

    | Read preference | Who answers | What it suits |
    | --- | --- | --- |
    | `primary` | Only the primary | Anything that must be current |
    | `primaryPreferred` | A secondary only while there is no primary | Reads that should go on during an election |
    | `secondary` | Only a secondary | Heavy reports |
    | `secondaryPreferred` | The primary only if there is no secondary | Catalogues and other data that may be a little old |
    | `nearest` | One of the members with the lowest latency | Applications in several regions |

    In `mongosh` you append it to a query, as in `db.products.find().readPref("secondary")`. In a driver it is an option of the query or of the connection string. The example sends the same command with each preference, and prints which member answered.

    ::example who-answers

    The first two are answered by the primary, and the next two by a secondary. `nearest` may be any member, and can change from run to run.

    The price of every preference except `primary` is that the answer can be out of date by the lag of the member. A customer saves an address, the next page reads from a secondary, and the old address appears.

    ::picture old-read

    The simplest remedy is to read that one page from the primary.
  ar: |
    تذهب كل القراءات افتراضيًا إلى الـ primary، وعنده أحدث البيانات. ويسمح الـ **read preference** بتوجيه الاستعلام إلى غيره.

    | الخيار | من يرد | ما يناسبه |
    | --- | --- | --- |
    | `primary` | الـ primary وحده | كل ما يجب أن يكون محدّثًا |
    | `primaryPreferred` | عضو secondary فقط حين لا يوجد primary | قراءات يجب أن تستمر أثناء الانتخاب |
    | `secondary` | عضو secondary فقط | التقارير الثقيلة |
    | `secondaryPreferred` | الـ primary فقط حين لا يوجد secondary | قوائم المنتجات وكل ما يحتمل تأخّرًا يسيرًا |
    | `nearest` | أحد الأعضاء الأقل زمن استجابة | تطبيقات تعمل في عدة مناطق |

    في `mongosh` تلحقه بالاستعلام، مثل `db.products.find().readPref("secondary")`. وفي الـ driver هو خيار في الاستعلام أو في نص الاتصال. يرسل المثال الأمر نفسه مع كل خيار، ويطبع العضو الذي ردّ.

    ::example who-answers

    يرد الـ primary في الحالتين الأوليين، وعضو secondary في التاليتين. ومع `nearest` قد يرد أي عضو، وقد يتغير من تنفيذ إلى آخر.

    وثمن كل خيار غير `primary` أن الرد قد يكون قديمًا بقدر تأخّر العضو. يحفظ الزبون عنوانًا، ثم تقرأ الصفحة التالية من عضو secondary، فيظهر العنوان القديم.

    ::picture old-read

    وأبسط علاج أن تقرأ تلك الصفحة وحدها من الـ primary.
mistake:
  en: |
    Counting on the secondaries for capacity. They apply every write too, and if all three members are needed for the normal load, the loss of one overloads the other two.
  ar: |
    الاعتماد على أعضاء secondary لزيادة السعة. فهم يطبّقون كل كتابة أيضًا، وإذا احتاج الحمل المعتاد إلى الأعضاء الثلاثة كلهم أرهق فقدان أحدهم العضوين الآخرين.
slides:
  - example: who-answers
    say:
      en: By default, the primary answers every read. The **read preference** lets a query go elsewhere. Who answers for each of the five?
      ar: يجيب عضو primary عن كل قراءة افتراضيًا. ويتيح **read preference** توجيهها إلى غيره. من يجيب في كل من الخيارات الخمسة؟
  - picture: old-read
    title: { en: A secondary can be behind, ar: قد يتأخر عضو secondary }
    say:
      en: A customer saves an address, and the next page shows the old one. Read that page from the primary.
      ar: يحفظ الزبون عنوانًا، فتعرض الصفحة التالية العنوان القديم. اقرأ تلك الصفحة من عضو primary.
notes:
  en: |
    Run the example twice and compare the last three lines. Let the class choose a preference for the confirmation page of an order, and for the monthly sales report: primary and secondary. Some guides call a method setReadPreference on the query, which mongosh does not have.
  ar: |
    نفّذ المثال مرتين وقارن الأسطر الثلاثة الأخيرة. دع المتدربين يختارون الخيار المناسب لصفحة تأكيد طلب الشراء، ولتقرير المبيعات الشهري: primary للأولى وsecondary للثاني. وتستدعي بعض الشروح على الاستعلام دالة اسمها setReadPreference، وهي غير موجودة في mongosh.
pictures:
  old-read:
    caption:
      {
        en: The read reaches the secondary before the write does.,
        ar: تصل القراءة إلى عضو secondary قبل أن تصله الكتابة.,
      }
    sequence:
      actors: { p: primary, app: { en: Application, ar: التطبيق }, s: secondary }
      steps:
        - { from: app, to: p, say: { en: new address, ar: العنوان الجديد } }
        - { from: p, to: app, say: acknowledged, dashed: true }
        - { from: app, to: s, say: findOne }
        - { from: s, to: app, say: { en: old address, ar: العنوان القديم }, dashed: true, tone: bad }
        - { from: p, to: s, say: oplog }
examples:
  who-answers:
    js: |
      const modes = ['primary', 'primaryPreferred', 'secondary', 'secondaryPreferred', 'nearest'];
      for (const readPreference of modes) {
        const member = await db.command({ hello: 1 }, { readPreference });
        const role = member.secondary ? 'secondary' : 'primary';
        console.log(readPreference.padEnd(20), member.me, role);
      }
    expect:
      [
        '^primary +\S+ primary',
        '^primaryPreferred +\S+ primary',
        '^secondary +\S+ secondary',
        '^secondaryPreferred +\S+ secondary',
      ]
    patience: 10
